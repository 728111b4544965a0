package io.ringfence.protocol.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.protocol.internal.session.Session.Answer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class AnswersTest {
    private record Version(Answers answers, List<Answer> model) {}

    @Test
    void anAnswerIsFoundAmongNumbersWithGaps() {
        for (int numbers = 0; numbers < 1 << 8; numbers++) {
            List<Answer> all =
                    BitSet.valueOf(new long[] {numbers}).stream()
                            .mapToObj(n -> new Answer(n, new Remembered.Failed("")))
                            .toList();
            for (int wanted = 0; wanted <= 8; wanted++) {
                assertThat(Answers.of(all).firstFrom(wanted))
                        .isEqualTo(Integer.bitCount(numbers & ((1 << wanted) - 1)));
            }
        }
    }

    /**
     * A leader continues the list of its replica, and returns to an earlier one after a rejection.
     */
    @Test
    void listsThatGrowFromOneAnotherStayApart() {
        SplittableRandom random = new SplittableRandom(1);
        List<Version> all = new ArrayList<>(List.of(new Version(Answers.of(List.of()), List.of())));
        for (int i = 0; i < 3_000; i++) {
            Version from = all.get(Math.max(0, all.size() - 1 - random.nextInt(4) / 2));
            List<Answer> model = new ArrayList<>(from.model());
            if (random.nextInt(4) == 0) {
                int count = Math.min(model.size(), random.nextInt(5));
                model.subList(0, count).clear();
                all.add(new Version(from.answers().withoutFirst(count), model));
            } else {
                int position =
                        random.nextInt(8) == 0 ? random.nextInt(model.size() + 1) : model.size();
                model.add(
                        position,
                        new Answer(i, new Remembered.Failed("x".repeat(random.nextInt(9)))));
                all.add(new Version(from.answers().with(position, model.get(position)), model));
            }
        }

        for (Version each : all) {
            assertThat(each.answers().equals(each.model())).isTrue();
            assertThat(each.answers().bytes())
                    .isEqualTo(each.model().stream().mapToLong(a -> a.what().sizeBytes()).sum());
        }
    }
}
