package io.ringfence.style;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.EnhancedForLoopTree;
import com.sun.source.tree.ForLoopTree;
import com.sun.source.tree.IfTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.WhileLoopTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Finds the bodies of conditions and loops that have no braces, and are not on their head's line.
 */
final class UnbracedBodies extends TreeScanner<Void, Void> {
    /** Parsing is slow, and a file without such a line has nothing to find. */
    private static final Pattern UNFINISHED_HEAD =
            Pattern.compile("^\\s*(} )?(if|else|for|while)\\b(.*[^{;])?$");

    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
    private static final JavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

    private final String source;
    private final CompilationUnitTree unit;
    private final SourcePositions positions;
    private final Stream.Builder<Long> found = Stream.builder();

    private UnbracedBodies(String source, CompilationUnitTree unit, SourcePositions positions) {
        this.source = source;
        this.unit = unit;
        this.positions = positions;
    }

    /** The numbers of the lines on which such bodies start. */
    static Stream<Long> in(List<String> lines) {
        if (lines.stream().noneMatch(UNFINISHED_HEAD.asPredicate())) return Stream.empty();
        String source = String.join("\n", lines);
        JavaFileObject file =
                new SimpleJavaFileObject(
                        URI.create("string:///A.java"), JavaFileObject.Kind.SOURCE) {
                    @Override
                    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                        return source;
                    }
                };
        JavacTask task =
                (JavacTask)
                        COMPILER.getTask(
                                null,
                                FILES,
                                new DiagnosticCollector<>(),
                                List.of("-proc:none"),
                                null,
                                List.of(file));
        try {
            CompilationUnitTree unit = task.parse().iterator().next();
            UnbracedBodies bodies =
                    new UnbracedBodies(source, unit, Trees.instance(task).getSourcePositions());
            bodies.scan(unit, null);
            return bodies.found.build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Void scan(Tree tree, Void unused) {
        if (tree instanceof IfTree t) {
            check(t.getThenStatement());
            if (!(t.getElseStatement() instanceof IfTree)) check(t.getElseStatement());
        }
        if (tree instanceof ForLoopTree t) check(t.getStatement());
        if (tree instanceof EnhancedForLoopTree t) check(t.getStatement());
        if (tree instanceof WhileLoopTree t) check(t.getStatement());
        return super.scan(tree, null);
    }

    private void check(Tree body) {
        if (body == null || body instanceof BlockTree) return;
        int start = (int) positions.getStartPosition(unit, body);
        if (source.substring(source.lastIndexOf('\n', start) + 1, start).isBlank()) {
            found.add(unit.getLineMap().getLineNumber(start));
        }
    }
}
