package io.ringfence.api;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.pcollections.AbstractUnmodifiableMap;
import org.pcollections.PMap;
import scala.Option;
import scala.Tuple2;
import scala.collection.immutable.HashMap;
import scala.collection.immutable.HashMap$;

/**
 * An immutable hash map for large states. {@link #plus} and {@link #minus} return a changed copy,
 * which shares most of its memory with this map. It is faster and smaller than {@code
 * HashTreePMap}, and has the same JSON. Declare the field with this class: a {@code PMap} is read
 * back as a {@code HashTreePMap}.
 *
 * <p>The order of iteration is not defined. Keys and values may be null. The implementation is the
 * hash array mapped trie of Scala's library, which Akka brings.
 */
public final class HashTrieMap<K, V> extends AbstractUnmodifiableMap<K, V> implements PMap<K, V> {
    private static final HashTrieMap<?, ?> EMPTY = new HashTrieMap<>(HashMap$.MODULE$.empty());

    /** Hides a number from Scala, for which 1 equals 1.0, and NaN does not equal itself. */
    private record Exact(Object key) {}

    private final HashMap<Object, V> trie;

    private HashTrieMap(HashMap<Object, V> trie) {
        this.trie = trie;
    }

    @SuppressWarnings("unchecked") // it has no keys and no values
    public static <K, V> HashTrieMap<K, V> empty() {
        return (HashTrieMap<K, V>) EMPTY;
    }

    public static <K, V> HashTrieMap<K, V> from(Map<? extends K, ? extends V> entries) {
        return HashTrieMap.<K, V>empty().plusAll(entries);
    }

    /** One class of numbers can stay as it is. */
    private static Object stored(Object key) {
        boolean number = key instanceof Number || key instanceof Character;
        return number && !(key instanceof Long) ? new Exact(key) : key;
    }

    @SuppressWarnings("unchecked") // plus has stored a K
    private K given(Object stored) {
        return (K) (stored instanceof Exact exact ? exact.key() : stored);
    }

    @Override
    public HashTrieMap<K, V> plus(K key, V value) {
        return new HashTrieMap<>(trie.updated(stored(key), value));
    }

    @Override
    public HashTrieMap<K, V> plusAll(Map<? extends K, ? extends V> entries) {
        HashTrieMap<K, V> all = this;
        for (Map.Entry<? extends K, ? extends V> each : entries.entrySet()) {
            all = all.plus(each.getKey(), each.getValue());
        }
        return all;
    }

    @Override
    public HashTrieMap<K, V> minus(Object key) {
        return new HashTrieMap<>(trie.removed(stored(key)));
    }

    @Override
    public HashTrieMap<K, V> minusAll(Collection<?> keys) {
        HashTrieMap<K, V> rest = this;
        for (Object key : keys) rest = rest.minus(key);
        return rest;
    }

    @Override
    public V get(Object key) {
        return getOrDefault(key, null);
    }

    @Override
    public V getOrDefault(Object key, V otherwise) {
        Option<V> found = trie.get(stored(key));
        return found.isDefined() ? found.get() : otherwise;
    }

    @Override
    public boolean containsKey(Object key) {
        return trie.contains(stored(key));
    }

    @Override
    public int size() {
        return trie.size();
    }

    @Override
    public void forEach(BiConsumer<? super K, ? super V> action) {
        trie.foreachEntry(
                (key, value) -> {
                    action.accept(given(key), value);
                    return null;
                });
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<K, V>> iterator() {
                return entries();
            }

            @Override
            public int size() {
                return trie.size();
            }
        };
    }

    private Iterator<Map.Entry<K, V>> entries() {
        scala.collection.Iterator<Tuple2<Object, V>> pairs = trie.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return pairs.hasNext();
            }

            @Override
            public Map.Entry<K, V> next() {
                Tuple2<Object, V> pair = pairs.next();
                return new SimpleImmutableEntry<>(given(pair._1()), pair._2());
            }
        };
    }
}
