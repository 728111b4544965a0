package io.ringfence.api.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.api.Change;
import io.ringfence.api.Changes;
import io.ringfence.api.internal.wire.WatchFormat.ChangesWatch;
import io.ringfence.api.internal.wire.WatchFormat.ServingStates;
import io.ringfence.api.internal.wire.WatchFormat.ServingWatch;
import io.ringfence.protocol.EntryId;
import io.ringfence.protocol.Index;
import io.ringfence.protocol.Payload;
import io.ringfence.protocol.ServingState;
import io.ringfence.protocol.Term;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Watch requests and responses stay readable for nodes and services of every version. */
class WatchFormatTest {
    private static final ChangesWatch OF_CHANGES = new ChangesWatch(Payload.utf8("x"), Index.of(7));
    private static final ServingWatch OF_SERVING = new ServingWatch(5, 2);
    private static final Changes<Payload> CHANGES =
            new Changes<>(List.of(new Change<>(EntryId.of(3, 7), Payload.utf8("y"))), Index.of(9));
    private static final ServingStates STATES =
            new ServingStates(
                    5,
                    4,
                    List.of(
                            new ServingState.NotServing("why"),
                            new ServingState.Serving(Term.of(3)),
                            new ServingState.Poisoned("bad")));

    private static Payload bytes(String hex) {
        return Payload.wrap(HexFormat.of().parseHex(hex));
    }

    private static String hex(Payload payload) {
        return HexFormat.of().formatHex(payload.toByteArray());
    }

    @Test
    void theEncodingIsStable() {
        assertThat(hex(WatchFormat.encode(OF_CHANGES))).isEqualTo("0a0c0a0178110700000000000000");
        assertThat(hex(WatchFormat.encode(OF_CHANGES.relayed())))
                .isEqualTo("0a0e0a01781107000000000000001801");
        assertThat(hex(WatchFormat.encode(OF_SERVING)))
                .isEqualTo("1212090500000000000000110200000000000000");
        assertThat(hex(WatchFormat.encode(CHANGES)))
                .isEqualTo("0a170a12090300000000000000110700000000000000120179110900000000000000");
        assertThat(hex(WatchFormat.encode(STATES)))
                .isEqualTo(
                        "0905000000000000001104000000000000001a050a037768791a09110300000000000000"
                                + "1a051a03626164");
    }

    @Test
    void watchesAndResponsesRoundTrip() {
        assertThat(WatchFormat.watch(WatchFormat.encode(OF_CHANGES))).isEqualTo(OF_CHANGES);
        ChangesWatch relayed = OF_CHANGES.relayed();
        assertThat(WatchFormat.watch(WatchFormat.encode(relayed))).isEqualTo(relayed);
        assertThat(WatchFormat.watch(WatchFormat.encode(OF_SERVING))).isEqualTo(OF_SERVING);
        assertThat(WatchFormat.changes(WatchFormat.encode(CHANGES))).isEqualTo(CHANGES);
        assertThat(WatchFormat.servingStates(WatchFormat.encode(STATES))).isEqualTo(STATES);
    }

    @Test
    @DisplayName("F9 a message with a missing field, or of an unknown kind, is rejected")
    void anIncompleteMessageIsRejected() {
        for (String hex : List.of("", "0a030a0178", "0a0a0a0178", "1200", "ff")) {
            assertThatThrownBy(() -> WatchFormat.watch(bytes(hex)))
                    .as(hex)
                    .isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> WatchFormat.watch(bytes("0a0c0a017811ffffffffffffffff")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("never negative");
        for (String hex : List.of("", "0a00110900000000000000")) {
            assertThatThrownBy(() -> WatchFormat.changes(bytes(hex)))
                    .as(hex)
                    .isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(
                        () ->
                                WatchFormat.servingStates(
                                        bytes("0905000000000000001104000000000000001a00")))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
