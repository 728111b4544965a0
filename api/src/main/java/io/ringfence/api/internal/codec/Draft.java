package io.ringfence.api.internal.codec;

import io.ringfence.api.internal.values.Difference;
import io.ringfence.api.internal.values.Order;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.pcollections.OrderedPMap;
import org.pcollections.OrderedPSet;
import org.pcollections.PMap;
import org.pcollections.PSet;
import org.pcollections.PVector;

/**
 * One container of a {@link Shell}, on its way to a {@link Span}. It finds the elements that its
 * base already has. The others are its changes, which alone are written and read back.
 */
@SuppressWarnings("ReferenceEquality") // elements have an identity
final class Draft implements ContainerReader.Sink {
    final Span.Place place;

    /** The earlier version with its offset in the whole earlier JSON; null if there is none. */
    final Span.Placed base;

    /** For each element, in the order of the JSON: its position in the base, or -1. */
    final int[] from;

    /** The drafts within the changes, in the order of the JSON. */
    final Deque<Draft> inner = new ArrayDeque<>(0);

    /** The spans within the elements that were dropped, which may be the bases of those drafts. */
    final List<Span.Placed> dropped = new ArrayList<>();

    /** The bytes of the shell from before the opening bracket to after the closing one. */
    int begin;

    int end;

    /** {@link Assembly} sets these: as in a span, and where the enclosing draft has this one. */
    int[] starts;

    int element;
    int offset;

    private final Shell shell;
    private final Object written;
    private final CanonicalOrder.Rule order;
    private final int[] iterated;

    /** The positions of the changes. */
    private final int[] changes;

    /** In the order of the JSON. Reading may replace each change by its decoded copy. */
    private final Object[] items;

    private final List<Object> read = new ArrayList<>();
    private Span span;

    Draft(Shell shell, Span.Place place, Object written, CanonicalOrder sorter, Draft enclosing) {
        this.shell = shell;
        this.place = place;
        this.written = written;
        List<Span.Placed> bases = enclosing == null ? shell.bases() : enclosing.dropped;
        Span.Placed same = take(bases, each -> each.container() == written);
        if (same != null && Witness.isIntact(same.span().witness())) {
            this.base = same;
            this.order = same.span().order();
            this.iterated = same.span().iterated();
            this.items = same.span().items();
            this.from = new int[same.span().size()];
            for (int i = 0; i < from.length; i++) from[i] = i;
            this.changes = new int[0];
            return;
        }
        Object[] own = Witness.itemsOf(written);
        this.base = same != null ? same : likeliest(bases, own);
        int[] found = base == null ? noneOf(own) : unchanged(base.span(), own);
        boolean natural = base != null && base.span().order() == CanonicalOrder.Rule.NATURAL;
        this.order = sorter.ruleFor(written, own, natural ? found : noneOf(own));
        if (order == CanonicalOrder.Rule.OWN) {
            this.iterated = null;
            this.items = own;
            this.from = found;
        } else {
            boolean sorted = base != null && base.span().order() == order;
            int[] turns = sorter.sort(own, order, sorted ? found : noneOf(own));
            int step = place.itemsPerElement();
            this.iterated = new int[turns.length];
            this.items = new Object[own.length];
            this.from = new int[turns.length];
            for (int i = 0; i < turns.length; i++) {
                iterated[turns[i]] = i;
                from[i] = found[turns[i]];
                for (int j = 0; j < step; j++) items[i * step + j] = own[turns[i] * step + j];
            }
        }
        int count = 0;
        for (int position : from) if (position < 0) count++;
        this.changes = new int[count];
        for (int i = 0, next = 0; next < count; i++) if (from[i] < 0) changes[next++] = i;
    }

    private Span.Placed likeliest(List<Span.Placed> bases, Object[] own) {
        Span.Placed similar = take(bases, each -> each.resembles(own));
        return similar != null ? similar : take(bases, each -> true);
    }

    private Span.Placed take(List<Span.Placed> bases, Predicate<Span> wanted) {
        for (int i = 0; i < bases.size(); i++) {
            Span each = bases.get(i).span();
            if (each.place().equals(place) && wanted.test(each)) return bases.remove(i);
        }
        return null;
    }

    private int[] noneOf(Object[] own) {
        int[] none = new int[own.length / place.itemsPerElement()];
        Arrays.fill(none, -1);
        return none;
    }

    /** A mutable element is kept only once, because decoding would give each place its own copy. */
    private int[] unchanged(Span old, Object[] own) {
        int[] found = old.positionsOf(own);
        if (old.witnesses() == null && old.nested() == null) return found;
        BitSet kept = new BitSet(old.size());
        for (int i = 0; i < found.length; i++) {
            if (found[i] < 0) continue;
            Witness witness = old.witnesses() == null ? null : old.witnesses()[found[i]];
            boolean usable = witness == null || (!kept.get(found[i]) && Witness.isIntact(witness));
            if (usable) kept.set(found[i]);
            else found[i] = -1;
        }
        if (old.nested() == null) return found;
        for (int i = kept.nextClearBit(0); i < old.size(); i = kept.nextClearBit(i + 1)) {
            for (Span.Placed each : old.nested()[i] == null ? Span.NONE : old.nested()[i]) {
                int at = base.offset() + old.starts()[i] + each.offset();
                dropped.add(new Span.Placed(each.span(), at));
            }
        }
        return found;
    }

    /** The container that is written instead. */
    Object changes() {
        return CanonicalOrder.view(items, place.itemsPerElement(), changes);
    }

    int changeCount() {
        return changes.length;
    }

    /** How much longer the container's JSON is than in the shell. */
    int copiedBytes() {
        if (!keepsElements()) return 0;
        int[] old = base.span().starts();
        int bytes = changes.length == 0 ? -1 : 0;
        for (int position : from) if (position >= 0) bytes += old[position + 1] - old[position];
        return bytes;
    }

    /** Whether any of its JSON is copied. */
    boolean keepsElements() {
        return changes.length < from.length;
    }

    @Override
    public boolean canStandFor(Object empty) {
        return empty != null;
    }

    @Override
    public void accept(Object key, Object value) {
        if (place.isMap()) read.add(key);
        read.add(value);
    }

    /** The container that decoding the whole JSON would give, with the unchanged elements in it. */
    @Override
    public Object end(Object empty, ContainerReader.Filler filler) throws IOException {
        int step = place.itemsPerElement();
        Shell.require(read.size() == changes.length * step);
        Object[] replaced = new Object[read.size()];
        for (int i = 0; i < replaced.length; i++) {
            replaced[i] = items[changes[i / step] * step + i % step];
            shell.requireSame(replaced[i], read.get(i));
        }
        Object container = written;
        if (standsForItself(empty, replaced)) {
            Shell.require(isLikeWritten(written, read.toArray()));
        } else {
            for (int i = 0; i < replaced.length; i++) {
                items[changes[i / step] * step + i % step] = read.get(i);
            }
            container = patched(empty, replaced);
            if (container == null) container = filler.filled(this::addTo);
            Shell.require(isLikeWritten(container, replaced));
        }
        span = spanOf(container);
        shell.readAs(written, span);
        return container;
    }

    /**
     * Whether the written container is as good as a decoded one. It is if it is the earlier one, or
     * if nothing in it can change, and decoding has given its class before. A constructor that
     * calls {@code Set.copyOf} then copies nothing.
     */
    private boolean standsForItself(Object empty, Object[] replaced) {
        if (base == null) return false;
        if (items == base.span().items()) return true;
        return written.getClass() == base.span().container().getClass()
                && Witness.isPersistent(written)
                && inner.isEmpty()
                && Difference.behaveAlike(written, empty)
                && Arrays.stream(replaced).noneMatch(Witness::isMutable)
                && read.stream().noneMatch(Witness::isMutable);
    }

    /** A copy that shares most of a persistent container; null for any other. */
    @SuppressWarnings("unchecked") // each item replaces the one that it was read back from
    private Object patched(Object empty, Object[] replaced) {
        if (written.getClass() != empty.getClass()
                || written instanceof OrderedPMap
                || written instanceof OrderedPSet
                || !Difference.behaveAlike(written, empty)) return null;
        if (!(written instanceof PMap || written instanceof PSet || written instanceof PVector)) {
            return null;
        }
        Object copy = written;
        for (int i = 0; i < changes.length; i++) {
            if (copy instanceof PMap) {
                PMap<Object, Object> rest = ((PMap<Object, Object>) copy).minus(replaced[2 * i]);
                copy = rest.plus(read.get(2 * i), read.get(2 * i + 1));
            } else if (copy instanceof PSet) {
                copy = ((PSet<Object>) copy).minus(replaced[i]).plus(read.get(i));
            } else {
                copy = ((PVector<Object>) copy).with(changes[i], read.get(i));
            }
        }
        return copy;
    }

    @SuppressWarnings("unchecked") // Jackson has read the declared types
    private Object addTo(Object empty) {
        // A table that has its final size is filled twice as fast.
        int capacity = from.length / 3 * 4 + 4;
        Object container = empty;
        if (empty.getClass() == LinkedHashMap.class) container = new LinkedHashMap<>(capacity);
        if (empty.getClass() == LinkedHashSet.class) container = new LinkedHashSet<>(capacity);
        if (place.isMap()) {
            Map<Object, Object> map = (Map<Object, Object>) container;
            for (int i = 0; i < items.length; i += 2) map.put(items[i], items[i + 1]);
        } else {
            ((Collection<Object>) container).addAll(Arrays.asList(items));
        }
        return container;
    }

    /** What {@link Difference} requires of two containers, besides the same elements. */
    private boolean isLikeWritten(Object container, Object[] changed) {
        Collection<?> keys =
                container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
        if (keys.size() != from.length || !Difference.behaveAlike(written, container)) return false;
        if (!(keys instanceof Set) || Order.isDefined(written)) return true;
        for (int i = 0; i < changed.length; i += place.itemsPerElement()) {
            if (!keys.contains(changed[i])) return false;
        }
        return true;
    }

    /** The span of a container that has been read back. */
    Span span() {
        Shell.require(span != null);
        return span;
    }

    /** Takes the written container for what is read back, because it was decoded from that JSON. */
    void assumeRead() {
        inner.forEach(Draft::assumeRead);
        span = spanOf(written);
    }

    private Span spanOf(Object container) {
        int size = from.length;
        Span old = base == null ? null : base.span();
        boolean nests = !inner.isEmpty() || (old != null && old.nested() != null);
        Span.Placed[][] nested = nests ? new Span.Placed[size][] : null;
        Witness[] witnesses = null;
        if (old != null && (old.witnesses() != null || old.nested() != null)) {
            for (int i = 0; i < size; i++) {
                if (from[i] < 0) continue;
                if (old.nested() != null) nested[i] = old.nested()[from[i]];
                if (old.witnesses() == null) continue;
                witnesses = Witness.with(witnesses, size, i, old.witnesses()[from[i]]);
            }
        }
        for (Draft each : inner) {
            Span.Placed[] before = nested[each.element] == null ? Span.NONE : nested[each.element];
            nested[each.element] = Arrays.copyOf(before, before.length + 1);
            nested[each.element][before.length] = each.placed();
        }
        for (int i : changes) {
            Span.Placed[] within = nests && nested[i] != null ? nested[i] : Span.NONE;
            Witness witness =
                    place.isMap()
                            ? Witness.both(
                                    Witness.of(items[2 * i], Span.NONE),
                                    Witness.of(items[2 * i + 1], within))
                            : Witness.of(items[i], within);
            witnesses = Witness.with(witnesses, size, i, witness);
        }
        boolean inOrder = Witness.isPersistent(container) || Order.isDefined(container);
        Witness whole =
                Witness.ofContainer(
                        container, inOrder ? items : Witness.itemsOf(container), witnesses);
        return new Span(place, container, order, items, starts, iterated, witnesses, nested, whole);
    }

    Span.Placed placed() {
        return new Span.Placed(span(), offset);
    }
}
