package io.ringfence.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One release of the class {@code Stored}, whatever its {@link CorpusStyle}. Its values are created
 * and read by reflection, so that neither depends on Ringfence or on a constructor.
 *
 * @param constants of the enum {@code Color}
 * @param kinds of the sealed interface {@code Stage}, each with the field {@code step}
 */
record CorpusClass(List<Field> fields, List<String> constants, List<String> kinds) {
    /** The default that calls a function of the user's, which reads the clock. */
    static final String CLOCK = "epochSeconds()";

    static final CorpusClass BASE =
            new CorpusClass(
                    List.of(
                            new Field("pieces", FieldType.INT),
                            new Field("note", FieldType.TEXT),
                            new Field("paid", FieldType.BOOLEAN),
                            new Field("tags", FieldType.LIST),
                            new Field("color", FieldType.COLOR),
                            new Field("stage", FieldType.STAGE)),
                    List.of("RED", "BLUE"),
                    List.of("Open", "Closed"));

    static final CorpusClass INITIAL =
            BASE.with(
                    new Field("pieces", FieldType.INT, 50),
                    new Field("note", FieldType.TEXT, "WELCOME"),
                    new Field("paid", FieldType.BOOLEAN, true),
                    new Field("tags", FieldType.LIST, List.of("new")));

    static final CorpusClass ADDED =
            BASE.with(
                    new Field("limit", FieldType.INT, 500),
                    new Field("active", FieldType.BOOLEAN, true),
                    new Field("channel", FieldType.TEXT, "web"),
                    new Field("regions", FieldType.LIST, List.of("eu")));

    /** The JSON may leave out a field that is blank, or that has its default. */
    enum Sample {
        BLANK,
        DEFAULT,
        ODD,
        EVEN,
        /** The empty state, which no stored value equals. */
        EMPTY
    }

    static final List<Sample> STORED =
            List.of(Sample.BLANK, Sample.DEFAULT, Sample.ODD, Sample.EVEN);

    enum FieldType {
        INT("int", "Int", 0, 3, 4),
        LONG("long", "Long", 0L, 3L, 1L << 40),
        BOOLEAN("boolean", "Boolean", false, true, false),
        TEXT("String", "String?", null, "", "gift"),
        NON_NULL_TEXT(null, "String", "", "a", "gift"),
        LIST("List<String>", "List<String>", List.of(), List.of("a"), List.of("b", "a")),
        COLOR("Color", "Color?", null, null, null),
        STAGE("Stage", "Stage?", null, null, null);

        final String java;
        final String kotlin;
        final Object blank;
        private final Object odd;
        private final Object even;

        FieldType(String java, String kotlin, Object blank, Object odd, Object even) {
            this.java = java;
            this.kotlin = kotlin;
            this.blank = blank;
            this.odd = odd;
            this.even = even;
        }
    }

    /**
     * A field of a class.
     *
     * @param json its name in the JSON
     * @param initial its default or initial value; null if it has none
     */
    record Field(String name, String json, FieldType type, Object initial) {
        Field(String name, FieldType type) {
            this(name, name, type, null);
        }

        Field(String name, FieldType type, Object initial) {
            this(name, name, type, initial);
        }

        /** What data from before the field existed has to be read as. */
        Object absent() {
            return initial == null ? type.blank : initial;
        }

        Object sample(Sample sample) {
            return switch (sample) {
                case BLANK -> type.blank;
                case DEFAULT -> CLOCK.equals(initial) ? type.odd : absent();
                case ODD -> type.odd;
                case EVEN -> type.even;
                case EMPTY -> type == FieldType.LIST ? List.of("empty") : type.odd;
            };
        }
    }

    /** Replaces the fields that have those names in the JSON, and adds the others. */
    CorpusClass with(Field... changed) {
        List<Field> all = new ArrayList<>(fields);
        for (Field field : changed) {
            all.replaceAll(each -> each.json().equals(field.json()) ? field : each);
            if (!all.contains(field)) all.add(field);
        }
        return new CorpusClass(all, constants, kinds);
    }

    CorpusClass without(String name) {
        List<Field> others = fields.stream().filter(each -> !each.name().equals(name)).toList();
        return new CorpusClass(others, constants, kinds);
    }

    CorpusClass withConstants(String... names) {
        return new CorpusClass(fields, List.of(names), kinds);
    }

    CorpusClass withKinds(String... names) {
        return new CorpusClass(fields, constants, List.of(names));
    }

    Object create(Class<?> stored, Sample sample) throws ReflectiveOperationException {
        Object value = allocate(stored);
        for (Field field : fields) {
            java.lang.reflect.Field real = accessible(stored, field.name());
            real.set(value, part(field, real.getType(), sample));
        }
        return value;
    }

    private Object part(Field field, Class<?> type, Sample sample)
            throws ReflectiveOperationException {
        if (sample == Sample.BLANK) return field.sample(sample);
        int choice = List.of(Sample.values()).indexOf(sample) - 1;
        if (field.type() == FieldType.COLOR) {
            return type.getEnumConstants()[choice % constants.size()];
        }
        if (field.type() != FieldType.STAGE) return field.sample(sample);
        String kind = type.getEnclosingClass().getName() + "$" + kinds.get(choice % kinds.size());
        Object stage = allocate(type.getClassLoader().loadClass(kind));
        accessible(stage.getClass(), "step").set(stage, choice);
        return stage;
    }

    /** The text of each field, by its name in the JSON. */
    Map<String, String> describe(Object value) throws ReflectiveOperationException {
        Map<String, String> texts = new TreeMap<>();
        for (Field field : fields) {
            Object part = accessible(value.getClass(), field.name()).get(value);
            if (part != null && field.type() == FieldType.STAGE) {
                part =
                        part.getClass().getSimpleName()
                                + accessible(part.getClass(), "step").get(part);
            }
            texts.put(field.json(), part instanceof String text ? '"' + text + '"' : "" + part);
        }
        return texts;
    }

    /** What this release has to read for a value that had those fields in the previous release. */
    Map<String, String> expected(Map<String, String> stored) {
        Map<String, String> texts = new TreeMap<>(stored);
        for (Field field : fields) {
            Object absent = field.absent();
            texts.putIfAbsent(
                    field.json(), absent instanceof String text ? '"' + text + '"' : "" + absent);
        }
        return texts;
    }

    private static java.lang.reflect.Field accessible(Class<?> type, String name)
            throws NoSuchFieldException {
        java.lang.reflect.Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static Object allocate(Class<?> type) throws ReflectiveOperationException {
        Class<?> unsafe = Class.forName("sun.misc.Unsafe");
        return unsafe.getMethod("allocateInstance", Class.class)
                .invoke(accessible(unsafe, "theUnsafe").get(null), type);
    }
}
