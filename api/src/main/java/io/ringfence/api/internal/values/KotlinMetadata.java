package io.ringfence.api.internal.values;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What the annotation {@code kotlin.Metadata} says about a class (ADR 0073). The numbers are those
 * of the fields and flags in the compiler's {@code metadata.proto}.
 *
 * @param parameters of the primary constructor
 * @param descriptor of the primary constructor, such as {@code (II)V}; empty if there is none
 * @param properties by name; only those that the class itself declares
 */
public record KotlinMetadata(
        List<Parameter> parameters, String descriptor, Map<String, Property> properties) {
    private static final int CLASS_CONSTRUCTOR = 8;
    private static final int CLASS_PROPERTY = 10;
    private static final int CONSTRUCTOR_PARAMETER = 2;
    private static final int CONSTRUCTOR_SIGNATURE = 100;
    private static final int SIGNATURE_DESCRIPTOR = 2;
    private static final int FLAGS = 1;
    private static final int NAME = 2;
    private static final int TYPE = 3;
    private static final int PROPERTY_RECEIVER = 5;
    private static final int PROPERTY_FLAGS = 11;
    private static final int TYPE_NULLABLE = 3;
    private static final int TYPE_PLATFORM_BOUND = 5;
    private static final int TYPE_CLASS = 6;
    private static final int HAS_DEFAULT = 1 << 1;
    private static final int IS_SECONDARY = 1 << 4;
    private static final int IS_LATEINIT = 1 << 12;

    private static final ClassValue<KotlinMetadata> ALL =
            new ClassValue<>() {
                @Override
                protected KotlinMetadata computeValue(Class<?> type) {
                    for (Annotation each : type.getDeclaredAnnotations()) {
                        if (!each.annotationType().getName().equals("kotlin.Metadata")) continue;
                        try {
                            return decode(each);
                        } catch (IOException | ReflectiveOperationException e) {
                            throw new IllegalArgumentException(
                                    "cannot read Kotlin's metadata of " + type.getName(), e);
                        }
                    }
                    return null;
                }
            };

    public record Parameter(String name, boolean hasDefault) {}

    /**
     * @param nonNull false for a nullable type, a type parameter and a platform type
     * @param descriptor of its class, such as {@code Lshop/Sku;}; empty for Kotlin's basic types
     */
    public record Property(boolean nonNull, boolean lateinit, String descriptor) {}

    /** Null unless Kotlin has compiled the class. */
    public static KotlinMetadata of(Class<?> type) {
        return ALL.get(type);
    }

    private static KotlinMetadata decode(Annotation metadata)
            throws IOException, ReflectiveOperationException {
        Class<?> type = metadata.annotationType();
        String data = String.join("", (String[]) type.getMethod("d1").invoke(metadata));
        String[] names = (String[]) type.getMethod("d2").invoke(metadata);
        // Files and lambdas are of other kinds. The first character marks one byte per character.
        if (!type.getMethod("k").invoke(metadata).equals(1) || !data.startsWith("\0")) return null;
        CodedInputStream in =
                CodedInputStream.newInstance(
                        data.substring(1).getBytes(StandardCharsets.ISO_8859_1));
        in.skipRawBytes(in.readRawVarint32());
        UnknownFieldSet declared = UnknownFieldSet.parseFrom(in);
        List<Parameter> parameters = new ArrayList<>();
        String descriptor = "";
        for (UnknownFieldSet constructor : messages(declared, CLASS_CONSTRUCTOR)) {
            if ((number(constructor, FLAGS) & IS_SECONDARY) != 0) continue;
            for (UnknownFieldSet each : messages(constructor, CONSTRUCTOR_SIGNATURE)) {
                if (!each.hasField(SIGNATURE_DESCRIPTOR)) continue;
                descriptor = names[number(each, SIGNATURE_DESCRIPTOR)];
            }
            for (UnknownFieldSet each : messages(constructor, CONSTRUCTOR_PARAMETER)) {
                boolean hasDefault = (number(each, FLAGS) & HAS_DEFAULT) != 0;
                parameters.add(new Parameter(names[number(each, NAME)], hasDefault));
            }
        }
        return new KotlinMetadata(List.copyOf(parameters), descriptor, properties(declared, names));
    }

    private static Map<String, Property> properties(UnknownFieldSet declared, String[] names)
            throws IOException {
        Map<String, Property> properties = new HashMap<>();
        for (UnknownFieldSet each : messages(declared, CLASS_PROPERTY)) {
            if (each.hasField(PROPERTY_RECEIVER)) continue;
            for (UnknownFieldSet type : messages(each, TYPE)) {
                boolean named = type.hasField(TYPE_CLASS) && !type.hasField(TYPE_PLATFORM_BOUND);
                properties.put(
                        names[number(each, NAME)],
                        new Property(
                                named && number(type, TYPE_NULLABLE) == 0,
                                (number(each, PROPERTY_FLAGS) & IS_LATEINIT) != 0,
                                named ? names[number(type, TYPE_CLASS)] : ""));
            }
        }
        return Map.copyOf(properties);
    }

    private static List<UnknownFieldSet> messages(UnknownFieldSet owner, int field)
            throws IOException {
        List<UnknownFieldSet> messages = new ArrayList<>();
        for (ByteString each : owner.getField(field).getLengthDelimitedList()) {
            messages.add(UnknownFieldSet.parseFrom(each));
        }
        return messages;
    }

    private static int number(UnknownFieldSet owner, int field) {
        List<Long> values = owner.getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.get(0).intValue();
    }
}
