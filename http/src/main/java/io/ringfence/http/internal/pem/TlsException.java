package io.ringfence.http.internal.pem;

/** TLS cannot be set up. The message is meant for operators. */
public final class TlsException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public TlsException(String sentence) {
        super(sentence);
    }

    public TlsException(String sentence, Throwable cause) {
        super(sentence, cause);
    }
}
