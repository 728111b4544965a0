package io.ringfence.app.internal.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.app.command.ServedCommands;
import io.ringfence.app.internal.support.Exit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code txn} against a group that serves. */
class TransactionCommandTest extends ServedCommands {
    @TempDir private Path directory;

    private int submit(String json) throws IOException {
        Path file = Files.writeString(directory.resolve("t.json"), json.replace('\'', '"'));
        return run("txn", file.toString());
    }

    @Test
    void theResultOfEachOperationIsPrinted() throws IOException {
        String json =
                "{'if':[{'key':'a','absent':true}],'then':[{'put':'a','value':'x\\ny'}],"
                        + "'else':[{'get':'a'},{'get':'b'},{'delete':'b'},{'delete':'a'}]}";
        assertThat(submit(json)).isZero();
        assertThat(terminal.out())
                .matches("succeeded \\(epoch 1, index \\d+\\)\\Rput a, version \\d+\\R");
        // As Windows saves a file.
        assertThat(submit('\uFEFF' + json)).isEqualTo(Exit.REJECTED);
        assertThat(terminal.out())
                .matches(
                        "a check did not hold \\(epoch 1, index \\d+\\)\\R"
                                + "get a, version \\d+: x.y\\R"
                                + "get b: there is no such key\\R"
                                + "delete b: there is no such key\\R"
                                + "delete a\\R");
    }

    @Test
    void anInvalidTransactionIsRejectedWithTheReason() throws IOException {
        assertThat(submit("{'then':[{'putt':'a'}]}")).isEqualTo(Exit.USAGE);
        assertThat(terminal.err()).contains("'putt' is not an allowed field");
    }
}
