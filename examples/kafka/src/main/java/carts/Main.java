package carts;

import io.ringfence.Group;
import io.ringfence.ReplicaHost;
import io.ringfence.ReplicaSetup;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Scanner;

/** A group of one node. It takes the brokers' addresses, and reads choices from its terminal. */
public final class Main {
    static final Group<?, ?, ?> SHOP = Group.of("shop", new Cart()).withVoters("r1");

    private Main() {}

    public static void main(String[] arguments) throws InterruptedException {
        String brokers = arguments.length > 0 ? arguments[0] : "127.0.0.1:9092";
        try (var producer = CartTopic.connect(brokers);
                var host = start(Path.of("data"), "127.0.0.1:2551", new CartTopic(producer));
                var terminal = new Scanner(System.in, StandardCharsets.UTF_8)) {
            System.out.println("Type a cart, an item and a number, such as: ann tea 2");
            while (terminal.hasNext()) {
                var choice = new Cart.Choose(terminal.next(), terminal.next(), terminal.nextInt());
                var outcome = host.entities(Cart.class).submit(choice, Duration.ofSeconds(30));
                System.out.println(outcome.toCompletableFuture().join());
            }
        }
    }

    static ReplicaHost<?, ?> start(Path directory, String address, CartTopic topic)
            throws InterruptedException {
        return ReplicaSetup.of(SHOP, directory)
                .withNode("r1", address)
                .withSeeds(address)
                .withOutbox(SHOP, topic.consumer())
                .start();
    }
}
