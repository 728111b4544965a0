package io.ringfence.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.TokenFence.Admitted;
import io.ringfence.protocol.TokenFence.Adopted;
import io.ringfence.protocol.TokenFence.Fenced;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenFenceTest {
    private static final EntryId AT = EntryId.of(5, 40);
    private static final TokenFence FENCE = new TokenFence(AT);

    @ParameterizedTest
    @CsvSource({"5,39", "4,40", "4,1000", "1,1"})
    @DisplayName("F5 An older token is fenced, by epoch first, and both are named")
    void anOlderTokenIsFenced(long epoch, long index) {
        EntryId stale = EntryId.of(epoch, index);
        assertThat(FENCE.classify(stale)).isEqualTo(new Fenced(stale, AT));
        assertThat(FENCE.adopt(stale)).isEqualTo(FENCE);
    }

    @Test
    void theHighestTokenIsAdmittedAgain() {
        assertThat(FENCE.classify(AT)).isEqualTo(new Admitted());
        assertThat(FENCE.adopt(AT)).isEqualTo(FENCE);
    }

    @ParameterizedTest
    @CsvSource({"5,41", "6,41", "1000006,1"})
    void aLaterTokenIsAdopted(long epoch, long index) {
        EntryId newer = EntryId.of(epoch, index);
        assertThat(FENCE.classify(newer)).isEqualTo(new Adopted(newer));
        assertThat(FENCE.adopt(newer)).isEqualTo(new TokenFence(newer));
    }

    @Test
    void aNewFenceAdmitsAnyToken() {
        EntryId first = EntryId.of(1, 1);
        assertThat(TokenFence.NEW.classify(first)).isEqualTo(new Adopted(first));
    }

    /** A file that its lease's holder writes lines to. */
    private static final class GuardedFile {
        private final List<EntryId> writers = new ArrayList<>();
        private final boolean checks;
        private TokenFence fence = TokenFence.NEW;

        private GuardedFile(boolean checks) {
            this.checks = checks;
        }

        private void write(EntryId token) {
            if (checks && fence.classify(token) instanceof Fenced) return;
            fence = fence.adopt(token);
            writers.add(token);
        }
    }

    /**
     * One holder pauses before its write; its lease expires, and another acquires it and writes.
     */
    private static List<EntryId> pauseScenario(GuardedFile file) {
        EntryId first = EntryId.of(1, 10);
        EntryId second = EntryId.of(2, 12);
        file.write(first);
        Optional<EntryId> believed = Optional.of(first);
        file.write(second);
        file.write(believed.orElseThrow());
        file.write(second);
        return file.writers;
    }

    @Test
    @DisplayName("C9 a resource that checks tokens never accepts the older after the newer")
    void theResourceRejectsThePausedHolder() {
        assertThat(pauseScenario(new GuardedFile(true)))
                .isSorted()
                .containsExactly(EntryId.of(1, 10), EntryId.of(2, 12), EntryId.of(2, 12));
    }

    @Test
    @DisplayName("C9 the same resource without the check accepts the older after the newer")
    void withoutTheCheckThePausedHolderWrites() {
        assertThat(pauseScenario(new GuardedFile(false)))
                .containsExactly(
                        EntryId.of(1, 10), EntryId.of(2, 12), EntryId.of(1, 10), EntryId.of(2, 12));
    }
}
