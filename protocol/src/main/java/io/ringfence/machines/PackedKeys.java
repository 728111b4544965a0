package io.ringfence.machines;

import java.util.ArrayList;
import java.util.List;

/**
 * Sorted keys in one array of chars, for a node of a {@link KeyTree}: the number of keys, the end
 * of each key, and then the keys. A search reads one array, and the garbage collector visits one
 * object. Arrays are never changed.
 */
final class PackedKeys {
    static final char[] NONE = {0};

    private PackedKeys() {}

    static char[] of(List<String> keys) {
        int length = 1 + keys.size();
        for (String key : keys) length += key.length();
        char[] packed = allocate(keys.size(), length);
        int end = 1 + keys.size();
        for (int i = 0; i < keys.size(); i++) {
            keys.get(i).getChars(0, keys.get(i).length(), packed, end);
            end += keys.get(i).length();
            packed[1 + i] = (char) end;
        }
        return packed;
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

    private static int start(char[] keys, int position) {
        return position == 0 ? 1 + keys[0] : keys[position];
    }

    static String at(char[] keys, int position) {
        return new String(keys, start(keys, position), keys[1 + position] - start(keys, position));
    }

    static List<String> toList(char[] keys) {
        List<String> all = new ArrayList<>(count(keys));
        for (int i = 0; i < count(keys); i++) all.add(at(keys, i));
        return all;
    }

    /** As {@link Arrays#binarySearch(int[], int)}, in the order of {@link String#compareTo}. */
    static int find(char[] keys, String key) {
        int low = 0;
        int high = count(keys) - 1;
        // The keys between low and high have at least the smaller of these prefixes in common.
        int lowPrefix = 0;
        int highPrefix = 0;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int start = start(keys, middle);
            int length = keys[1 + middle] - start;
            int both = Math.min(length, key.length());
            int i = Math.min(lowPrefix, highPrefix);
            while (i < both && keys[start + i] == key.charAt(i)) i++;
            int order = i < both ? keys[start + i] - key.charAt(i) : length - key.length();
            if (order == 0) return middle;
            if (order < 0) {
                low = middle + 1;
                lowPrefix = i;
            } else {
                high = middle - 1;
                highPrefix = i;
            }
        }
        return -low - 1;
    }

    static char[] with(char[] keys, int position, String key) {
        int count = count(keys);
        char[] more = allocate(count + 1, keys.length + 1 + key.length());
        int split = start(keys, position);
        for (int i = 0; i < position; i++) more[1 + i] = (char) (keys[1 + i] + 1);
        more[1 + position] = (char) (split + 1 + key.length());
        for (int i = position; i < count; i++)
            more[2 + i] = (char) (keys[1 + i] + 1 + key.length());
        System.arraycopy(keys, 1 + count, more, 2 + count, split - 1 - count);
        key.getChars(0, key.length(), more, split + 1);
        System.arraycopy(keys, split, more, split + 1 + key.length(), keys.length - split);
        return more;
    }

    static char[] without(char[] keys, int position) {
        int count = count(keys);
        int start = start(keys, position);
        int end = keys[1 + position];
        char[] fewer = allocate(count - 1, keys.length - 1 - (end - start));
        for (int i = 0; i < position; i++) fewer[1 + i] = (char) (keys[1 + i] - 1);
        for (int i = position + 1; i < count; i++)
            fewer[i] = (char) (keys[1 + i] - 1 - (end - start));
        System.arraycopy(keys, 1 + count, fewer, count, start - 1 - count);
        System.arraycopy(keys, end, fewer, start - 1, keys.length - end);
        return fewer;
    }
}
