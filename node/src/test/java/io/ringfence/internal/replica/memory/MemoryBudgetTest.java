package io.ringfence.internal.replica.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.ringfence.RingfenceConfig;
import io.ringfence.internal.replica.config.Settings;
import io.ringfence.internal.replica.config.Settings.SizeSetting;
import io.ringfence.internal.replica.memory.MemoryBudget.Buffer;
import io.ringfence.protocol.internal.session.EffectsLimits;
import io.ringfence.protocol.internal.values.LeaderSettings;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryBudgetTest {
    private static final int MIB = 1 << 20;
    private static final Config DEFAULTS =
            RingfenceConfig.load(ConfigFactory.parseString("ringfence.replica = r1"));

    private final AtomicInteger groups = new AtomicInteger(1);
    private final MemoryBudget budget = new MemoryBudget(100 * MIB, groups::get);

    private static Config with(String setting) {
        return ConfigFactory.parseString("ringfence { " + setting + " }").withFallback(DEFAULTS);
    }

    private static SizeSetting size(String path, String value) {
        return SizeSetting.of(with(path + " = " + value), "ringfence." + path);
    }

    private static LeaderSettings leader(String setting) {
        return Settings.of(with(setting)).leader();
    }

    @Test
    void theBudgetIsAShareOfTheHeapOrASize() {
        assertThat(Settings.budgetBytes(DEFAULTS, 500 * MIB)).isEqualTo(100 * MIB);
        assertThat(Settings.budgetBytes(with("heap.budget = 7 MiB"), 500 * MIB)).isEqualTo(7 * MIB);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0%", "101%", "20", "1 GiB", "much"})
    void aBudgetThatIsNoPartOfTheHeapIsRefused(String value) {
        assertThatThrownBy(() -> Settings.budgetBytes(with("heap.budget = " + value), 500 * MIB))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(Settings.BUDGET);
    }

    @Test
    void theSharesAddUpToTheBudgetAndGroupsDivideThem() {
        assertThat(Stream.of(Buffer.values()).mapToInt(Buffer::percent).sum()).isEqualTo(100);
        assertThat(budget.bytes(Buffer.LOG)).isEqualTo(50 * MIB);
        groups.set(10);
        assertThat(budget.bytes(Buffer.LOG)).isEqualTo(5 * MIB);
        assertThat(budget.stateBytes()).isEqualTo(5 * MIB);
        assertThat(budget.bytes(Buffer.HTTP)).isEqualTo(12 * MIB);
    }

    @Test
    void aSettingIsAnUpperLimitUnlessItWasRaised() {
        assertThat(budget.limit(leader("")).pendingBytesMax()).isEqualTo(6 * MIB);
        assertThat(budget.limit(leader("leader.pending-size = 1 MiB")).pendingBytesMax())
                .isEqualTo(MIB);
        LeaderSettings raised = leader("leader.pending-size = 40 MiB");
        assertThat(budget.limit(raised)).isEqualTo(raised);
        assertThat(budget.requestBytes(raised)).isEqualTo(40 * MIB);

        assertThat(budget.effects(size("outbox.size", "64 MiB")))
                .isEqualTo(new EffectsLimits(15 * MIB / 2, 10 * MIB, 50 * MIB));
        assertThat(budget.effects(size("outbox.size", "1 MiB")).outboxBytes()).isEqualTo(MIB);
        assertThat(budget.effects(size("outbox.size", "65 MiB")))
                .isEqualTo(new EffectsLimits(65 * MIB, Long.MAX_VALUE, 50 * MIB));
    }

    @Test
    void aNodeThatGivesBackKeepsHalfOfItsChanges() {
        SizeSetting standard = size("watches.kept-size", "32 MiB");
        assertThat(budget.changeBytes(standard, MIB, false)).isEqualTo(8 * MIB);
        assertThat(budget.changeBytes(standard, MIB, true)).isEqualTo(4 * MIB);
        assertThat(budget.changeBytes(size("watches.kept-size", "0"), MIB, false)).isZero();
        groups.set(2);
        assertThat(budget.changeBytes(size("watches.kept-size", "64 MiB"), MIB, false))
                .isEqualTo(32 * MIB);
    }

    @Test
    void theSmallestBudgetStillTakesTheLargestItem() {
        MemoryBudget tiny = new MemoryBudget(1_000, () -> 24);
        LeaderSettings large = leader("leader { command-size = 1 MiB, batch-size = 1 MiB }");
        assertThat(tiny.limit(large).pendingBytesMax()).isEqualTo(MIB);
        assertThat(tiny.inboxBytes(large)).isEqualTo(8 * MIB);
        assertThat(tiny.changeBytes(size("watches.kept-size", "32 MiB"), MIB, true))
                .isGreaterThan(MIB);
    }
}
