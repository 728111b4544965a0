package io.ringfence.style;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compiles the classes on the page for users of Akka Persistence, and runs them. */
class FromAkkaPageTest {
    private static final String PAGE = "docs/use/from-akka.md";

    private static final String CLAIMS =
            """
            import static org.assertj.core.api.Assertions.assertThat;

            import com.fasterxml.jackson.core.*;
            import com.fasterxml.jackson.databind.*;
            import com.fasterxml.jackson.databind.module.SimpleModule;
            import com.google.protobuf.*;
            import io.ringfence.api.*;
            import io.ringfence.entity.*;
            import io.ringfence.testkit.*;
            import java.io.IOException;
            import java.util.*;

            public class Claims {
                static boolean change(EntityRun run, String user, String email) {
                    return run.submit(User.class, new User.Change(user, email));
                }

                /** The owners by address, once the users and the addresses agree on them. */
                static Map<String, String> settled(EntityRun run) {
                    run.deliverAll();
                    assertThat(run.states(User.class).values()).allMatch(u -> u.pending() == null);
                    assertThat(run.states(Email.class)).isEqualTo(owners(run));
                    return owners(run);
                }

                static Map<String, String> owners(EntityRun run) {
                    Map<String, String> owners = new TreeMap<>();
                    run.states(User.class).forEach((id, user) -> {
                        if (user.email() == null) return;
                        assertThat(owners.put(user.email().toLowerCase(Locale.ROOT), id)).isNull();
                    });
                    return owners;
                }

                public static void eitherOfTwoUsersGetsAnAddress() {
                    Set<Map<String, String>> results = new HashSet<>();
                    EntityRun run = MachineRun.entities(new User(), new Email());
                    for (int seed = 0; seed < 20; seed++) {
                        change(run.reorder(seed), "ann", "a@x");
                        change(run, "bob", "A@x");
                        results.add(settled(run));
                        run.submit(User.class, new User.Delete("ann"));
                        run.submit(User.class, new User.Delete("bob"));
                        assertThat(settled(run)).isEmpty();
                    }
                    assertThat(results)
                            .containsExactlyInAnyOrder(Map.of("a@x", "ann"), Map.of("a@x", "bob"));
                }

                public static void onlyAGrantedChangeReleasesTheFormerAddress() {
                    EntityRun run = MachineRun.entities(new User(), new Email());
                    change(run, "ann", "a@x");
                    change(run, "bob", "b@x");
                    run.deliverAll();
                    change(run, "ann", "b@x");
                    assertThat(settled(run)).isEqualTo(Map.of("a@x", "ann", "b@x", "bob"));
                    change(run, "ann", "c@x");
                    assertThat(settled(run)).isEqualTo(Map.of("c@x", "ann", "b@x", "bob"));
                }

                public static void aPendingClaimRefusesAChangeAndTheDeletion() {
                    EntityRun run = MachineRun.entities(new User(), new Email());
                    assertThat(change(run, "ann", "a@x")).isTrue();
                    assertThat(change(run, "ann", "b@x")).isFalse();
                    assertThat(run.submit(User.class, new User.Delete("ann"))).isFalse();
                    assertThat(settled(run.restart())).isEqualTo(Map.of("a@x", "ann"));
                }

                public static void inNoOrderIsAnAddressSharedOrLost() {
                    EntityRun run = MachineRun.entities(new User(), new Email());
                    for (int seed = 0; seed < 50; seed++) {
                        run.reorder(seed);
                        Random random = new Random(seed);
                        for (int step = 0; step < 30; step++) {
                            String user = "u" + random.nextInt(3);
                            switch (random.nextInt(6)) {
                                case 0 -> run.submit(User.class, new User.Delete(user));
                                case 1, 2 -> change(run, user, "aAb".charAt(step % 3) + "@x");
                                default -> run.deliverOne();
                            }
                            owners(run);
                        }
                        settled(run);
                    }
                }

                record Put(String field, Value value) {}

                /** Struct has a map, and Value has a oneof. */
                static class Form implements Entity<Struct, Put, Struct, Value> {
                    static final JsonMapping JSON = JsonMapping.with(
                            Protobuf.module(Struct.class, Struct.parser()),
                            Protobuf.module(Value.class, Value.parser()));

                    public JsonMapping json() { return JSON; }
                    public String name() { return "form"; }
                    public String key(Put put) { return "f1"; }
                    public Struct empty() { return Struct.getDefaultInstance(); }
                    public Struct apply(Struct s, Struct e) {
                        return s.toBuilder().mergeFrom(e).build();
                    }
                    public Decision<Struct, Value> decide(Struct s, Context context, Put put) {
                        var event = Struct.newBuilder().putFields(put.field(), put.value());
                        return Decision.persist(event.build(), put.value());
                    }
                }

                public static void protobufMessagesAreStatesEventsRepliesAndFields() {
                    EntityRun run = MachineRun.entities(new Form());
                    Value tea = Value.newBuilder().setStringValue("tea").build();
                    Value none = Value.getDefaultInstance();
                    assertThat(run.submit(Form.class, new Put("a", tea))).isEqualTo(tea);
                    assertThat(run.submit(Form.class, new Put("b", none))).isEqualTo(none);
                    assertThat(run.restart().state(Form.class, "f1").getFieldsMap())
                            .isEqualTo(Map.of("a", tea, "b", none));
                }

                static Put map(String... keys) {
                    Value.Builder value = Value.newBuilder();
                    for (String key : keys) {
                        value.getStructValueBuilder().putFields(key, Value.getDefaultInstance());
                    }
                    return new Put("map", value.build());
                }

                public static void aRetryWithAnEqualProtobufMapIsARepeat() {
                    EntityRun run = MachineRun.entities(new Form());
                    run.submit(Form.class, map("a", "b"), "k1");
                    run.submit(Form.class, map("b", "a"), "k1");
                    assertThat(run.events(Form.class, "f1")).hasSize(1);
                }
            }
            """;

    private static URLClassLoader loader;

    @BeforeAll
    static void compile(@TempDir Path classes) throws IOException {
        String page =
                Pages.blocks(PAGE, "java").stream()
                        .map(type -> type.replaceFirst("^public ", ""))
                        .collect(Collectors.joining());
        DocumentedCodeTest.compile(classes.resolve("Claims.java"), CLAIMS + page);
        loader = new URLClassLoader(new URL[] {classes.toUri().toURL()});
    }

    @AfterAll
    static void close() throws IOException {
        loader.close();
    }

    @Test
    void theStepsNameWhatTheExampleHas() {
        String example =
                Pages.below("examples/from-akka/src/main").stream()
                        .filter(file -> file.endsWith(".java"))
                        .map(Pages::text)
                        .collect(Collectors.joining());
        String steps = Pages.text(PAGE).split("## Traps", 2)[0];
        assertThat(Pages.found("`(\\w[\\w.]*)[`(]", steps))
                .filteredOn(name -> !name.matches("fromJournal|toJournal|manifest"))
                .flatMap(name -> Pages.found("(\\w+)", name))
                .hasSizeGreaterThan(30)
                .isSubsetOf(Pages.found("(\\w+)", example));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "eitherOfTwoUsersGetsAnAddress",
                "onlyAGrantedChangeReleasesTheFormerAddress",
                "aPendingClaimRefusesAChangeAndTheDeletion",
                "inNoOrderIsAnAddressSharedOrLost",
                "protobufMessagesAreStatesEventsRepliesAndFields",
                "aRetryWithAnEqualProtobufMapIsARepeat"
            })
    void theClaimHolds(String claim) {
        assertThatCode(() -> loader.loadClass("Claims").getMethod(claim).invoke(null))
                .doesNotThrowAnyException();
    }
}
