package io.ringfence.persistence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.persistence.internal.codec.EventCodec;
import io.ringfence.persistence.internal.codec.MessageCodec;
import io.ringfence.persistence.internal.codec.ValueCodec;
import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.internal.log.Content;
import io.ringfence.protocol.internal.log.Entry;
import io.ringfence.protocol.internal.message.Local;
import io.ringfence.protocol.internal.message.MachineMessage;
import io.ringfence.protocol.internal.message.MembershipMessage;
import io.ringfence.protocol.internal.message.Message;
import io.ringfence.protocol.internal.replica.Event;
import io.ringfence.protocol.internal.values.Standing;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A new kind of record fails these tests until it has a codec and a golden sample. */
class KindsTest {
    @Test
    void everyEventHasASample() {
        assertThat(kindsOf(Samples.events().values()))
                .containsExactlyInAnyOrderElementsOf(kinds(Event.class).toList());
    }

    @Test
    void everyRemoteMessageHasASample() {
        assertThat(kindsOf(Samples.messages().values()))
                .containsExactlyInAnyOrderElementsOf(
                        kinds(Message.class).filter(k -> !isLocal(k)).toList());
    }

    @Test
    void everyContentOfAnEntryHasASample() {
        Stream<Entry> all =
                Stream.of(
                                EntrySamples.entries(),
                                EntrySamples.sessionEntries(),
                                EntrySamples.endOfSessionEntries(),
                                EntrySamples.changingEntries(),
                                EntrySamples.decidedEntries(),
                                EntrySamples.stepEntries())
                        .flatMap(List::stream);
        assertThat(kindsOf(all.map(Entry::content).toList()))
                .containsExactlyInAnyOrderElementsOf(kinds(Content.class).toList());
    }

    @Test
    void noLocalMessageIsEverSerialised() {
        assertThat(kindsOf(Samples.locals()))
                .containsExactlyInAnyOrderElementsOf(
                        kinds(Message.class).filter(k -> isLocal(k)).toList());
        for (Message local : Samples.locals()) {
            assertThatThrownBy(() -> MessageCodec.encode(local))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("a local message cannot be serialized");
        }
    }

    @Test
    void noTwoKindsShareAManifest() {
        Map<Class<?>, String> manifests = new HashMap<>();
        Samples.events().values().forEach(e -> manifests.put(e.getClass(), EventCodec.manifest(e)));
        Samples.messages()
                .values()
                .forEach(m -> manifests.put(m.getClass(), MessageCodec.manifest(m)));
        assertThat(manifests.values()).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @EnumSource
    void everyBoundarySurvivesARoundTrip(Boundary boundary) {
        assertThat(ValueCodec.boundary(true, ValueCodec.proto(boundary))).isEqualTo(boundary);
    }

    @ParameterizedTest
    @EnumSource
    void everyStandingKindSurvivesARoundTrip(Standing.Kind kind) {
        Standing standing = new Standing(Samples.R1, Samples.FIRST, kind);
        assertThat(ValueCodec.standing(true, ValueCodec.proto(standing))).isEqualTo(standing);
    }

    private static Stream<Class<?>> kinds(Class<?> family) {
        Class<?>[] members = family.getPermittedSubclasses();
        return members == null ? Stream.of(family) : Arrays.stream(members).flatMap(k -> kinds(k));
    }

    private static boolean isLocal(Class<?> kind) {
        return Local.class.isAssignableFrom(kind)
                || MembershipMessage.class.isAssignableFrom(kind)
                || MachineMessage.class.isAssignableFrom(kind);
    }

    private static List<Class<?>> kindsOf(Collection<?> values) {
        return values.stream().<Class<?>>map(Object::getClass).distinct().toList();
    }
}
