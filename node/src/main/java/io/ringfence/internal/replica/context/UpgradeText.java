package io.ringfence.internal.replica.context;

import io.ringfence.api.internal.values.ValueText;
import io.ringfence.protocol.internal.effects.OutboxQueue;
import java.util.Collection;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** What the status and the log say about held messages and rollbacks. Each text is one line. */
public final class UpgradeText {
    private static final int NAMES_MAX = 8;

    private UpgradeText() {}

    /** {@code why} contains the remedy. Only the leader knows it, after its first retry. */
    public static String held(OutboxQueue held, Optional<String> why) {
        return "%s held for %s: %s"
                .formatted(
                        held.size() == 1 ? "1 message is" : held.size() + " messages are",
                        some(held.heldKeys(), ValueText::of),
                        why.orElse("waiting for an upgrade, or for a parked message")
                                .replaceAll("[\\p{Cc}\\v]", " "));
    }

    /** Those nodes lack those names, and have refused those entities. */
    public static String rollback(
            Collection<String> nodes, Collection<String> names, Collection<String> entities) {
        String text = "a release from before the active one runs on " + some(nodes, node -> node);
        if (names.isEmpty()) {
            return text + ". Roll forward to the active release, or to a later one";
        }
        return text
                + ", and lacks "
                + some(names, name -> name)
                + ". Entities, messages and events that contain such a name wait"
                + (entities.isEmpty()
                        ? ""
                        : " (refused lately: " + some(entities, ValueText::of) + ")")
                + ". Roll forward to a release with these names, which heals them";
    }

    /** A text that may contain these sentences, without their keys. A key may contain quotes. */
    public static String withoutKeys(String text) {
        return text.replaceAll("(?s)( held for | \\(refused lately: )\".*\"", "$1(hidden)");
    }

    private static String some(Collection<String> all, UnaryOperator<String> shown) {
        String first = all.stream().limit(NAMES_MAX).map(shown).collect(Collectors.joining(", "));
        return all.size() > NAMES_MAX
                ? first + " and " + (all.size() - NAMES_MAX) + " more"
                : first;
    }
}
