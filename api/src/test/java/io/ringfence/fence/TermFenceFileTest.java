package io.ringfence.fence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.TermFence.Admitted;
import io.ringfence.protocol.TermFence.Adopted;
import io.ringfence.protocol.TermFence.Fenced;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TermFenceFileTest {
    private static final Boundary LEASE = Boundary.LEASE;

    @TempDir Path directory;
    private Path file;

    @BeforeEach
    void place() {
        file = directory.resolve("below").resolve("fence");
        file.getParent().toFile().mkdir();
    }

    @Test
    void aNewFenceIsAtTermZeroAndDurable() throws IOException {
        assertThat(TermFenceFile.open(file).current()).isEqualTo(Term.ZERO);
        assertThat(file).hasContent("ringfence-term-fence 1\nterm 0\n");
    }

    @Test
    void theFenceOutlivesTheProcess() throws IOException {
        TermFenceFile before = TermFenceFile.open(file);
        assertThat(before.admit(LEASE, Term.of(7))).isEqualTo(new Adopted(LEASE, Term.of(7)));
        assertThat(file).hasContent("ringfence-term-fence 1\nterm 7\n");
        TermFenceFile after = TermFenceFile.open(file);
        assertThat(after.admit(LEASE, Term.of(6)))
                .isEqualTo(new Fenced(LEASE, Term.of(6), Term.of(7)));
        assertThat(after.admit(LEASE, Term.of(7))).isEqualTo(new Admitted(LEASE));
        assertThat(after.current()).isEqualTo(Term.of(7));
    }

    @Test
    void aSymbolicLinkIsKeptAndItsTargetIsWritten() throws IOException {
        Path target = directory.resolve("target");
        Files.createSymbolicLink(file, Path.of("..", "target"));
        TermFenceFile.open(file).admit(LEASE, Term.of(7));
        assertThat(file).isSymbolicLink();
        assertThat(target).hasContent("ringfence-term-fence 1\nterm 7\n");
    }

    @Test
    void anOlderOrEqualTermWritesNothing() throws IOException {
        TermFenceFile fence = TermFenceFile.open(file);
        fence.admit(LEASE, Term.of(7));
        Files.delete(file);
        fence.admit(LEASE, Term.of(6));
        fence.admit(LEASE, Term.of(7));
        assertThat(file).doesNotExist();
    }

    @Test
    void aTermThatCannotBeWrittenIsNotAdmitted() throws IOException {
        TermFenceFile fence = TermFenceFile.open(file);
        Files.delete(file);
        Files.delete(file.getParent());
        assertThatThrownBy(() -> fence.admit(LEASE, Term.of(8))).isInstanceOf(IOException.class);
        assertThat(fence.current()).isEqualTo(Term.ZERO);
        Files.createDirectory(file.getParent());
        assertThat(fence.admit(LEASE, Term.of(8))).isEqualTo(new Adopted(LEASE, Term.of(8)));
        assertThat(TermFenceFile.open(file).current()).isEqualTo(Term.of(8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "ringfence-term-fence 1\nterm 7",
                "ringfence-term-fence 1\nterm -7\n",
                "ringfence-term-fence 1\nterm 99999999999999999999\n",
                "ringfence-term-fence 2\nterm 7\n"
            })
    void aDamagedFileIsNotMistakenForANewOne(String text) throws IOException {
        Files.writeString(file, text);
        assertThatThrownBy(() -> TermFenceFile.open(file))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(file.toString());
    }
}
