package io.ringfence.benchmarks.ringfence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An encoded request and its response, which must have a content length. */
final class HttpExchange {
    private static final Pattern HEAD =
            Pattern.compile(
                    "HTTP/1\\.1 (\\d{3}).*?\r\ncontent-length: *(\\d+)\r\n",
                    Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    private static final int OK = 200;
    private static final int HEAD_END = 4;

    private final ByteBuffer request;
    private final CompletableFuture<byte[]> answer = new CompletableFuture<>();
    private int status;
    private byte[] body;

    /** The offsets of the body, once the headers have arrived. */
    private int begin;

    private int end;

    private HttpExchange(ByteBuffer request) {
        this.request = request;
    }

    static HttpExchange of(String method, String path, InetSocketAddress server, byte[] body) {
        String host = server.getHostString() + ":" + server.getPort();
        String length = "\r\nContent-Length: " + body.length + "\r\n\r\n";
        String head = method + " " + path + " HTTP/1.1\r\nHost: " + host + length;
        byte[] bytes = head.getBytes(ISO_8859_1);
        ByteBuffer request = ByteBuffer.allocate(bytes.length + body.length).put(bytes).put(body);
        return new HttpExchange(request.flip());
    }

    ByteBuffer request() {
        return request;
    }

    CompletableFuture<byte[]> answer() {
        return answer;
    }

    /** Returns whether the first {@code length} bytes contain the complete response. */
    boolean read(byte[] received, int length) throws IOException {
        if (end == 0 && !readHead(received, length)) return false;
        if (length < end) return false;
        body = Arrays.copyOfRange(received, begin, end);
        return true;
    }

    private boolean readHead(byte[] received, int length) throws IOException {
        int found = 0;
        while (found + HEAD_END <= length && !isHeadEnd(received, found)) found++;
        if (found + HEAD_END > length) return false;
        String head = new String(received, 0, found + 2, ISO_8859_1);
        Matcher matcher = HEAD.matcher(head);
        if (!matcher.lookingAt()) throw new IOException("not understood: " + head);
        status = Integer.parseInt(matcher.group(1));
        begin = found + HEAD_END;
        end = begin + Integer.parseInt(matcher.group(2));
        return true;
    }

    private static boolean isHeadEnd(byte[] bytes, int at) {
        return bytes[at] == '\r'
                && bytes[at + 1] == '\n'
                && bytes[at + 2] == '\r'
                && bytes[at + 3] == '\n';
    }

    /** Completes the request's future with the response. */
    void complete() {
        if (status == OK) answer.complete(body);
        else fail(new IOException(status + " " + new String(body, ISO_8859_1)));
    }

    void fail(IOException failure) {
        answer.completeExceptionally(failure);
    }
}
