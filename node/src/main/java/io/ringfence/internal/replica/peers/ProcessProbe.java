package io.ringfence.internal.replica.peers;

import akka.actor.AbstractActorWithTimers;
import akka.actor.ActorRef;
import akka.actor.Address;
import akka.actor.Props;
import akka.actor.Terminated;
import akka.event.Logging;
import akka.event.LoggingAdapter;
import akka.io.Tcp;
import akka.io.TcpMessage;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An idle TCP connection to another node's port. It detects the exit of a process at once, because
 * the operating system closes the sockets of that process. A closed connection alone proves
 * nothing: the process counts as exited only when a new connection is refused too.
 */
public final class ProcessProbe extends AbstractActorWithTimers {
    /** The process at the address has exited. */
    public record Gone(Address address) {}

    /** A process listens at the address again. */
    record Back(Address address) {}

    private enum Timer {
        AGAIN,
        STEADY
    }

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration STEADY = Duration.ofSeconds(1);
    private static final Duration PAUSE_MIN = Duration.ofMillis(10);
    private static final Duration PAUSE_MAX = Duration.ofMillis(200);
    private static final String SOURCE = "akka.remote.artery.advanced.tcp.outbound-client-hostname";

    private final LoggingAdapter log = Logging.getLogger(getContext().getSystem(), this);
    private final Address address;
    private final ActorRef listener;
    private final Optional<InetSocketAddress> from;
    // Resolved by the first connection, because another DNS lookup might be slow.
    private InetSocketAddress to;
    private Duration pause = Duration.ZERO;
    private boolean everConnected;
    private boolean gone;

    /** The listener receives {@link Gone} and {@link Back}. */
    static Props props(Address address, ActorRef listener) {
        return Props.create(ProcessProbe.class, () -> new ProcessProbe(address, listener));
    }

    private ProcessProbe(Address address, ActorRef listener) {
        this.address = address;
        this.listener = listener;
        String host = address.getHost().orElseThrow();
        this.to = InetSocketAddress.createUnresolved(host, address.getPort().orElseThrow());
        String source = getContext().getSystem().settings().config().getString(SOURCE);
        this.from =
                source.isEmpty() ? Optional.empty() : Optional.of(new InetSocketAddress(source, 0));
    }

    @Override
    public void preStart() {
        connect();
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Tcp.Connected.class, this::onConnected)
                .match(Tcp.ConnectionClosed.class, this::onClosed)
                .match(Terminated.class, m -> reconnect())
                .match(Tcp.CommandFailed.class, this::onFailed)
                // No data is ever sent.
                .match(Tcp.Received.class, m -> {})
                .matchEquals(Timer.AGAIN, m -> connect())
                .matchEquals(Timer.STEADY, m -> pause = Duration.ZERO)
                .build();
    }

    private void connect() {
        Tcp.get(getContext().getSystem())
                .getManager()
                .tell(
                        TcpMessage.connect(
                                to, from.orElse(null), List.of(), CONNECT_TIMEOUT, false),
                        getSelf());
    }

    /** Akka does not report every end of a connection, such as after a late registration. */
    private void onConnected(Tcp.Connected m) {
        getContext().watch(getSender());
        getSender().tell(TcpMessage.register(getSelf()), getSelf());
        to = m.remoteAddress();
        everConnected = true;
        getTimers().startSingleTimer(Timer.STEADY, Timer.STEADY, STEADY);
        if (!gone) return;
        gone = false;
        listener.tell(new Back(address), getSelf());
    }

    private void onClosed(Tcp.ConnectionClosed m) {
        log.debug("the connection to {} closed: {}", address, m);
    }

    private void onFailed(Tcp.CommandFailed m) {
        if (everConnected && !gone && isRefusal(m)) {
            gone = true;
            listener.tell(new Gone(address), getSelf());
        }
        reconnect();
    }

    /** Akka reports a timeout, which proves nothing, as a subclass of ConnectException. */
    private static boolean isRefusal(Tcp.CommandFailed m) {
        return m.cause().exists(cause -> cause.getClass().equals(ConnectException.class));
    }

    /** Reconnects at once after a stable connection, and with exponential backoff otherwise. */
    private void reconnect() {
        getTimers().cancel(Timer.STEADY);
        if (pause.isZero()) connect();
        else getTimers().startSingleTimer(Timer.AGAIN, Timer.AGAIN, pause);
        Duration longer = pause.isZero() ? PAUSE_MIN : pause.multipliedBy(2);
        pause = longer.compareTo(PAUSE_MAX) < 0 ? longer : PAUSE_MAX;
    }
}
