package io.ringfence.machines;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Sorted keys in one array of chars, for a node of a {@link KeyTree}. The array holds the number of
 * keys, the end of a prefix that all keys share, the end of each key's suffix, and then the prefix
 * and the suffixes. A search reads few cache lines, and the garbage collector visits one object.
 * Arrays are never changed.
 */
final class PackedKeys {
    /** The position of the first suffix's end. */
    private static final int ENDS = 2;

    static final char[] NONE = {0, ENDS};

    private PackedKeys() {}

    static char[] of(List<String> keys) {
        if (keys.isEmpty()) return NONE;
        int prefix = commonLength(keys.get(0), keys.get(keys.size() - 1));
        int end = ENDS + keys.size() + prefix;
        int length = end;
        for (String key : keys) length += key.length() - prefix;
        char[] packed = allocate(keys.size(), length);
        keys.get(0).getChars(0, prefix, packed, end - prefix);
        packed[ENDS - 1] = (char) end;
        for (int i = 0; i < keys.size(); i++) {
            keys.get(i).getChars(prefix, keys.get(i).length(), packed, end);
            end += keys.get(i).length() - prefix;
            packed[ENDS + i] = (char) end;
        }
        return packed;
    }

    private static int commonLength(String first, String last) {
        int both = Math.min(first.length(), last.length());
        int length = 0;
        while (length < both && first.charAt(length) == last.charAt(length)) length++;
        return length;
    }

    private static char[] allocate(int count, int length) {
        if (length > Character.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "keys are limited to " + RegistryCommand.KEY_BYTES_MAX + " bytes");
        }
        char[] packed = new char[length];
        packed[0] = (char) count;
        return packed;
    }

    static int count(char[] keys) {
        return keys[0];
    }

    private static int prefixStart(char[] keys) {
        return ENDS + count(keys);
    }

    private static int prefixLength(char[] keys) {
        return start(keys, 0) - prefixStart(keys);
    }

    private static int start(char[] keys, int position) {
        return keys[ENDS - 1 + position];
    }

    static String at(char[] keys, int position) {
        int prefix = prefixLength(keys);
        int suffix = start(keys, position + 1) - start(keys, position);
        char[] key = new char[prefix + suffix];
        System.arraycopy(keys, prefixStart(keys), key, 0, prefix);
        System.arraycopy(keys, start(keys, position), key, prefix, suffix);
        return new String(key);
    }

    static List<String> toList(char[] keys) {
        List<String> all = new ArrayList<>(count(keys) + 1);
        for (int i = 0; i < count(keys); i++) all.add(at(keys, i));
        return all;
    }

    /** Like {@link Arrays#binarySearch(int[], int)}, in the order of {@link String#compareTo}. */
    static int find(char[] keys, String key) {
        int low = 0;
        int high = count(keys) - 1;
        int outside = comparePrefix(keys, key);
        if (outside != 0) return outside > 0 ? -1 : -high - 2;
        int prefix = prefixLength(keys);
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int offset = start(keys, middle) - prefix;
            int length = start(keys, middle + 1) - offset;
            int both = Math.min(length, key.length());
            int i = prefix;
            while (i < both && keys[offset + i] == key.charAt(i)) i++;
            int order = i < both ? keys[offset + i] - key.charAt(i) : length - key.length();
            if (order == 0) return middle;
            if (order < 0) low = middle + 1;
            else high = middle - 1;
        }
        return -low - 1;
    }

    /** Zero if the key starts with the prefix; positive if it sorts before all keys that do. */
    private static int comparePrefix(char[] keys, String key) {
        int start = prefixStart(keys);
        int prefix = prefixLength(keys);
        for (int i = 0; i < prefix; i++) {
            if (i == key.length()) return 1;
            if (keys[start + i] != key.charAt(i)) return keys[start + i] - key.charAt(i);
        }
        return 0;
    }

    static char[] with(char[] keys, int position, String key) {
        if (comparePrefix(keys, key) != 0) {
            List<String> all = toList(keys);
            all.add(position, key);
            return of(all);
        }
        int count = count(keys);
        int prefix = prefixLength(keys);
        int suffix = key.length() - prefix;
        char[] more = allocate(count + 1, keys.length + 1 + suffix);
        for (int i = 0; i <= position; i++) more[ENDS - 1 + i] = (char) (start(keys, i) + 1);
        for (int i = position; i <= count; i++) {
            more[ENDS + i] = (char) (start(keys, i) + 1 + suffix);
        }
        int text = prefixStart(keys);
        int split = start(keys, position);
        System.arraycopy(keys, text, more, text + 1, split - text);
        key.getChars(prefix, key.length(), more, split + 1);
        System.arraycopy(keys, split, more, split + 1 + suffix, keys.length - split);
        return more;
    }

    static char[] without(char[] keys, int position) {
        int count = count(keys);
        int start = start(keys, position);
        int end = start(keys, position + 1);
        char[] fewer = allocate(count - 1, keys.length - 1 - (end - start));
        for (int i = 0; i <= position; i++) fewer[ENDS - 1 + i] = (char) (start(keys, i) - 1);
        for (int i = position + 1; i < count; i++) {
            fewer[ENDS - 1 + i] = (char) (start(keys, i + 1) - 1 - (end - start));
        }
        int text = prefixStart(keys);
        System.arraycopy(keys, text, fewer, text - 1, start - text);
        System.arraycopy(keys, end, fewer, start - 1, keys.length - end);
        return fewer;
    }
}
