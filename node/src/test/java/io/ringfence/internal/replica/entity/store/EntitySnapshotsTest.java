package io.ringfence.internal.replica.entity.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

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
                        .with("k/b", new byte[] {7})
                        .with("k/a", new byte[] {1, 2})
                        .with("k/gone", null);
        String head = "010000000000000005";
        String page =
                "03026b2f610102" + "03016b2f6207" + "0a82016b2fc3a9eda0bdedb880" + "00".repeat(130);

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
                        .with("c", new byte[1])
                        .with("d", new byte[10_000])
                        .with("e", new byte[1]);

        assertThat(records(state))
                .map(record -> record.length)
                .containsExactly(9, 8_192, 4, 10_004, 4);
    }

    /** The states share their arrays, and their keys share prefixes of all lengths. */
    @Test
    void statesThatBranchFromEachOtherKeepTheirOwnEntities() {
        Random random = new Random(1);
        List<EntityMap> states = new ArrayList<>(List.of(EntityMap.empty()));
        List<TreePMap<String, String>> models = new ArrayList<>(List.of(TreePMap.empty()));
        for (int step = 1; step < 2_000; step++) {
            int parent = Math.max(0, step - 1 - (random.nextInt(10) == 0 ? random.nextInt(5) : 0));
            String id =
                    "k".repeat(1 + random.nextInt(10)) + "\0aé\uffff".substring(random.nextInt(5));
            String value =
                    random.nextInt(4) == 0
                            ? null
                            : "ab".repeat(1 + random.nextInt(3) * random.nextInt(200));
            states.add(states.get(parent).with(id, value == null ? null : HEX.parseHex(value)));
            models.add(
                    value == null
                            ? models.get(parent).minus(id)
                            : models.get(parent).plus(id, value));
        }
        for (int step = 0; step < states.size(); step += 7) {
            EntityMap state = states.get(step);
            assertThat(state.from(""))
                    .toIterable()
                    .map(each -> Map.entry(each.getKey(), HEX.formatHex(each.getValue())))
                    .isEqualTo(List.copyOf(models.get(step).entrySet()));
            models.get(step)
                    .forEach(
                            (id, value) ->
                                    assertThat(state.get(id)).isEqualTo(HEX.parseHex(value)));
        }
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
