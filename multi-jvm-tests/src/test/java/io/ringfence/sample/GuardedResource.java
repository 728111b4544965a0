package io.ringfence.sample;

import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.TokenFence;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A resource that a lease guards, such as a disk. It reads writes as lines of {@code HOLDER EPOCH
 * INDEX} over TCP, and responds with {@code accepted} or {@code fenced}. It knows nothing about
 * leases except the highest token that it has seen.
 */
public final class GuardedResource implements AutoCloseable {
    private final ServerSocket gateway;
    private final List<Write> writes = new ArrayList<>();
    private TokenFence fence = TokenFence.NEW;

    /** A write that arrived. */
    public record Write(String holder, long epoch, long index, boolean accepted) {
        /** Whether its token is older than the other's. */
        public boolean isOlderThan(Write other) {
            return EntryId.of(epoch, index).compareTo(EntryId.of(other.epoch, other.index)) < 0;
        }
    }

    private GuardedResource(ServerSocket gateway) {
        this.gateway = gateway;
    }

    /** Listens on a free local port. */
    public static GuardedResource open() {
        try {
            ServerSocket gateway = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
            GuardedResource resource = new GuardedResource(gateway);
            daemon(resource::listen);
            return resource;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public int port() {
        return gateway.getLocalPort();
    }

    /** All writes so far, in order of arrival. */
    public synchronized List<Write> writes() {
        return List.copyOf(writes);
    }

    private void listen() {
        while (!gateway.isClosed()) {
            try {
                Socket holder = gateway.accept();
                daemon(() -> serve(holder));
            } catch (IOException e) {
                if (!gateway.isClosed()) throw new UncheckedIOException(e);
            }
        }
    }

    private void serve(Socket holder) {
        try (holder) {
            BufferedReader in =
                    new BufferedReader(
                            new InputStreamReader(holder.getInputStream(), StandardCharsets.UTF_8));
            PrintStream out =
                    new PrintStream(holder.getOutputStream(), true, StandardCharsets.UTF_8);
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ");
                EntryId token = EntryId.of(Long.parseLong(words[1]), Long.parseLong(words[2]));
                out.println(write(words[0], token) ? "accepted" : "fenced");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized boolean write(String holder, EntryId token) {
        boolean accepted = !(fence.classify(token) instanceof TokenFence.Fenced);
        fence = fence.adopt(token);
        writes.add(new Write(holder, token.epoch().value(), token.index().value(), accepted));
        return accepted;
    }

    private static void daemon(Runnable work) {
        Thread thread = new Thread(work, "guarded resource");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        try {
            gateway.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
