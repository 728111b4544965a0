package io.ringfence.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class TaskTest {
    @Test
    void aTaskArrivesAsItWasSent() {
        Task task =
                new Task(
                        "P",
                        Figure.READS,
                        List.of(1, 64),
                        true,
                        60,
                        90,
                        8,
                        10,
                        List.of(100, 4_000),
                        1,
                        Path.of("a b"));
        assertThat(Task.of(task.words().toArray(String[]::new))).isEqualTo(task);
    }

    @Test
    void otherWordsAreNoTask() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Task.of("a", "b"))
                .withMessage("no task: a b");
    }
}
