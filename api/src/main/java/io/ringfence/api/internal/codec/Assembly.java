package io.ringfence.api.internal.codec;

import java.util.Arrays;
import java.util.Iterator;

/** Joins a {@link Shell} and the unchanged elements of the earlier JSON into the whole new JSON. */
final class Assembly {
    /** The drafts of one level, of which the next may belong to a later element. */
    private static final class Drafts {
        private final Iterator<Draft> rest;
        private Draft next;

        Drafts(Iterable<Draft> all) {
            rest = all.iterator();
            advance();
        }

        void advance() {
            next = rest.hasNext() ? rest.next() : null;
        }
    }

    private final byte[] shell;
    private final byte[] earlier;
    private final byte[] whole;
    private int size;
    private int[] copies = new int[12];
    private int copyInts;

    Assembly(byte[] shell, byte[] earlier, byte[] prefix, int wholeBytes) {
        this.shell = shell;
        this.earlier = earlier;
        this.whole = Arrays.copyOf(prefix, wholeBytes);
        this.size = prefix.length;
    }

    void build(int shellBytes, Iterable<Draft> outermost) {
        text(0, shellBytes, new Drafts(outermost), 0, 0);
        Shell.require(size == whole.length);
    }

    byte[] bytes() {
        return whole;
    }

    /** See {@link KnownJson#copies}. */
    int[] copies() {
        return Arrays.copyOf(copies, copyInts);
    }

    /** Appends a part of the shell, which is that element of a draft, or all of the shell. */
    private void text(int from, int to, Drafts drafts, int element, int origin) {
        int at = from;
        for (; drafts.next != null && drafts.next.end <= to; drafts.advance()) {
            Draft draft = drafts.next;
            // The generator writes a separator together with the value after it.
            int bracket =
                    shell[draft.begin] == ':' || shell[draft.begin] == ','
                            ? draft.begin + 1
                            : draft.begin;
            Shell.require(bracket >= at && shell[bracket] == (draft.place.isMap() ? '{' : '['));
            append(shell, at, bracket + 1);
            draft.element = element;
            draft.offset = size - origin;
            elements(draft, bracket + 1);
            at = draft.end - 1;
        }
        append(shell, at, to);
    }

    private void elements(Draft draft, int first) {
        int[] from = draft.from;
        int[] starts = new int[from.length + 1];
        Drafts inner = new Drafts(draft.inner);
        int origin = size;
        int at = first;
        for (int i = 0; i < from.length; ) {
            if (i > 0) whole[size++] = ',';
            if (from[i] >= 0) {
                i = copyRun(draft, i, starts, size - origin);
                continue;
            }
            int end = endOfElement(at, draft.end - 1);
            Shell.require(end > at);
            starts[i] = size - origin;
            text(at, end, inner, i++, size);
            at = end + 1;
        }
        Shell.require(at == (draft.changeCount() == 0 ? draft.end - 1 : draft.end));
        starts[from.length] = size - origin + 1;
        draft.starts = starts;
    }

    /**
     * Copies the elements from that one on that are also adjacent in the base. Returns the next.
     */
    private int copyRun(Draft draft, int first, int[] starts, int start) {
        int[] from = draft.from;
        int[] old = draft.base.span().starts();
        int shift = start - old[from[first]];
        int i = first;
        do {
            starts[i] = old[from[i]] + shift;
        } while (++i < from.length && from[i] == from[i - 1] + 1);
        int begin = draft.base.offset() + old[from[first]];
        int end = draft.base.offset() + old[from[i - 1] + 1] - 1;
        if (copyInts == copies.length) copies = Arrays.copyOf(copies, 2 * copyInts);
        copies[copyInts++] = size;
        copies[copyInts++] = begin;
        copies[copyInts++] = end - begin;
        append(earlier, begin, end);
        return i;
    }

    /** The position of the comma after the element or entry that starts there, or the limit. */
    private int endOfElement(int start, int limit) {
        int depth = 0;
        for (int at = start; at < limit; at++) {
            byte b = shell[at];
            if (b == '"') {
                for (at++; shell[at] != '"'; at++) if (shell[at] == '\\') at++;
            } else if (b == '{' || b == '[') {
                depth++;
            } else if (b == '}' || b == ']') {
                depth--;
            } else if (b == ',' && depth == 0) {
                return at;
            }
        }
        return limit;
    }

    private void append(byte[] source, int from, int to) {
        System.arraycopy(source, from, whole, size, to - from);
        size += to - from;
    }
}
