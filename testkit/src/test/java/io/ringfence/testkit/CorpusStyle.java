package io.ringfence.testkit;

import static java.util.stream.Collectors.joining;

import io.ringfence.testkit.CorpusClass.Field;
import io.ringfence.testkit.CorpusClass.FieldType;
import java.util.List;

/** The ways in which users and their tools write a class, as generators of its source. */
enum CorpusStyle {
    BEAN(""),
    LOMBOK_VALUE("@Value"),
    /** With {@code lombok.anyConstructor.addConstructorProperties}. */
    LOMBOK_PROPERTIES("@Value"),
    LOMBOK_BUILDER("@Value @Builder @Jacksonized"),
    LOMBOK_DATA("@Data @NoArgsConstructor"),
    LOMBOK_DATA_BUILDER("@Data @Builder @NoArgsConstructor @AllArgsConstructor"),
    KOTLIN("data"),
    /** Each parameter has a default, so the compiler adds a constructor without parameters. */
    KOTLIN_DEFAULTS("data"),
    KOTLIN_SERIALIZABLE("@Serializable data"),
    KOTLIN_NO_ARG("@NoArg data"),
    KOTLIN_ALL_OPEN("@AllOpen"),
    KOTLIN_SECONDARY("data"),
    KOTLIN_VALUES("data");

    static final String JAVA_PRELUDE =
            """
            package shop;
            import com.fasterxml.jackson.annotation.JsonProperty;
            import java.util.List;
            import lombok.*;
            import lombok.extern.jackson.Jacksonized;
            """;

    static final String KOTLIN_PRELUDE =
            """
            package shop
            import com.fasterxml.jackson.annotation.JsonProperty
            import kotlinx.serialization.Serializable
            annotation class NoArg
            annotation class AllOpen
            fun epochSeconds() = System.currentTimeMillis() / 1000
            @JvmInline value class INT(val content: Int)
            @JvmInline value class LONG(val content: Long)
            @JvmInline value class BOOLEAN(val content: Boolean)
            @JvmInline value class TEXT(val content: String?)
            @JvmInline value class NON_NULL_TEXT(val content: String)
            """;

    private final String modifiers;

    CorpusStyle(String modifiers) {
        this.modifiers = modifiers;
    }

    boolean isKotlin() {
        return name().startsWith("KOTLIN");
    }

    CorpusStyle plain() {
        return isKotlin() ? KOTLIN : BEAN;
    }

    /**
     * Java has no type that excludes null, and to {@code @Value} an initial value is a constant.
     */
    boolean canExpress(Field field) {
        if (isKotlin()) return true;
        return field.type().java != null
                && (field.initial() == null || !modifiers.equals("@Value"));
    }

    /**
     * The class {@code outer} with the types that the fields of that release have, and those
     * classes.
     */
    String parts(String outer, CorpusClass release, String classes) {
        String constants = String.join(", ", release.constants());
        String kinds =
                release.kinds().stream()
                        .map(kind -> declare(kind, List.of(new Field("step", FieldType.INT)), true))
                        .collect(joining("\n"));
        String template =
                isKotlin()
                        ? """
                        class %s {
                        enum class Color { %s }
                        %s sealed interface Stage
                        %s
                        %s
                        }
                        """
                        : """
                        public class %s {
                        static long epochSeconds() { return System.currentTimeMillis() / 1000; }
                        public enum Color { %s }
                        %s public sealed interface Stage {}
                        %s
                        %s
                        }
                        """;
        String stage = this == KOTLIN_SERIALIZABLE ? "@Serializable" : "";
        return template.formatted(outer, constants, stage, kinds, classes);
    }

    /** The class {@code outer} with the class {@code Stored} of that release. */
    String stored(String outer, CorpusClass release) {
        return "%s class %s { %s }\n"
                .formatted(
                        isKotlin() ? "" : "public static",
                        outer,
                        declare("Stored", release.fields(), false));
    }

    private String declare(String name, List<Field> fields, boolean kind) {
        if (!isKotlin()) {
            return "%s public static %s class %s %s { %s }"
                    .formatted(
                            modifiers,
                            kind ? "final" : "",
                            name,
                            kind ? "implements Stage" : "",
                            fields.stream().map(this::javaField).collect(joining("\n")));
        }
        return "%s class %s(%s) %s { %s }"
                .formatted(
                        modifiers,
                        name,
                        fields.stream().map(this::kotlinField).collect(joining(", ")),
                        kind ? ": Stage" : "",
                        this == KOTLIN_SECONDARY ? secondary(name, fields) : "");
    }

    private String javaField(Field field) {
        // As most beans do, these start with an empty list.
        boolean list = field.type() == FieldType.LIST && !modifiers.equals("@Value");
        boolean initial = field.initial() != null || list;
        return "%s %s private %s %s %s;"
                .formatted(
                        renamed(field, "@"),
                        initial && modifiers.contains("@Builder") ? "@Builder.Default" : "",
                        field.type().java,
                        field.name(),
                        initial ? "= " + literal(field.absent()) : "");
    }

    private String kotlinField(Field field) {
        boolean wrapped =
                this == KOTLIN_VALUES && KOTLIN_PRELUDE.contains(" " + field.type() + "(");
        boolean blank = this == KOTLIN_DEFAULTS && field.type() != FieldType.NON_NULL_TEXT;
        String value = literal(field.absent());
        if (wrapped) value = field.type() + "(" + value + ")";
        return "%s val %s: %s %s"
                .formatted(
                        renamed(field, "@field:"),
                        field.name(),
                        wrapped ? field.type() : field.type().kotlin,
                        field.initial() != null || blank ? "= " + value : "");
    }

    /** The accessor of the private one looks like the constructor that takes masks. */
    private String secondary(String name, List<Field> fields) {
        String parameters =
                fields.stream()
                        .map(each -> each.name() + ": " + each.type().kotlin)
                        .collect(joining(", "));
        String arguments = fields.stream().map(Field::name).collect(joining(", "));
        boolean masks = fields.stream().anyMatch(each -> each.initial() != null);
        return """
        constructor(%1$s, label: String = "x") : this(%2$s) { error(label) }
        private constructor(%1$s, code: %3$s) : this(%2$s) { error(code) }
        companion object { fun of(%1$s) = %4$s(%2$s, 1) }
        """
                .formatted(parameters, arguments, masks ? "Long" : "Int", name);
    }

    private static String renamed(Field field, String at) {
        return field.json().equals(field.name())
                ? ""
                : at + "JsonProperty(\"" + field.json() + "\")";
    }

    private String literal(Object value) {
        if (value instanceof List<?> list) {
            String elements = list.stream().map(this::literal).collect(joining(", "));
            return (isKotlin() ? "listOf(" : "List.of(") + elements + ")";
        }
        return value instanceof String text && !text.equals(CorpusClass.CLOCK)
                ? '"' + text + '"'
                : String.valueOf(value);
    }
}
