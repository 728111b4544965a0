package io.ringfence.entity.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EntitySnapshotsTest {
    private static final HexFormat HEX = HexFormat.of();

    private final EntitySnapshots codec = new EntitySnapshots();

    private List<byte[]> records(EntityMap state) {
        List<byte[]> records = new ArrayList<>();
        codec.encode(state).forEachRemaining(records::add);
        return records;
    }

    private EntityMap decode(String... records) {
        return codec.decode(Stream.of(records).map(HEX::parseHex).iterator());
    }

    @Test
    void theRecordsKeepTheirBytes() {
        EntityMap state =
                EntityMap.empty()
                        .with("k/é😀", new byte[130])
                        .with("k/gone", new byte[] {9})
                        .with("k/b", new byte[0])
                        .with("k/a", new byte[] {1, 2})
                        .with("k/gone", null);
        String head = "010000000000000005";
        String page =
                "03026b2f610102" + "03006b2f62" + "0a82016b2fc3a9eda0bdedb880" + "00".repeat(130);

        assertThat(records(state)).map(HEX::formatHex).containsExactly(head, page);
        assertThat(decode(head, page)).isEqualTo(state);
        assertThat(records(EntityMap.empty()))
                .map(HEX::formatHex)
                .containsExactly("010000000000000000");
    }

    @Test
    void aPageEndsAtEightKibibytesUnlessItsOnlyEntityIsLarger() {
        EntityMap state =
                EntityMap.empty()
                        .with("a", new byte[4_092])
                        .with("b", new byte[4_092])
                        .with("c", new byte[0])
                        .with("d", new byte[10_000])
                        .with("e", new byte[0]);

        assertThat(records(state))
                .map(record -> record.length)
                .containsExactly(9, 8_192, 3, 10_004, 3);
    }

    @Test
    void otherRecordsAreRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> decode());
        assertThatIllegalArgumentException().isThrownBy(() -> decode("020000000000000001"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> decode("010000000000000001", "010561"));
        EntityMap one = EntityMap.empty().with("a", new byte[] {1});
        EntityMap other = EntityMap.empty().with("a", new byte[] {2});
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.verify(one, codec.encode(other)));
    }
}
