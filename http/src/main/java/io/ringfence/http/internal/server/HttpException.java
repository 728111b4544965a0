package io.ringfence.http.internal.server;

import java.net.BindException;
import java.nio.channels.UnresolvedAddressException;

/** The HTTP server could not bind its address. The message is meant for operators. */
public final class HttpException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    HttpException(String host, int port, Throwable cause) {
        super("HTTP cannot be bound to " + host + ":" + port + ": " + reason(cause), cause);
    }

    private static String reason(Throwable cause) {
        if (cause instanceof BindException
                && String.valueOf(cause.getMessage()).contains("in use")) {
            return "the port is in use";
        }
        if (cause instanceof UnresolvedAddressException) return "no such host";
        return String.valueOf(cause.getMessage());
    }
}
