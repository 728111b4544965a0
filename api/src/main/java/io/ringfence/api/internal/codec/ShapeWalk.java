package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BuilderBasedDeserializer;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeIdResolver;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializer;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.JsonValueSerializer;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.ringfence.api.internal.values.ConstantDefault;
import io.ringfence.api.internal.values.Fields;
import io.ringfence.api.internal.values.KotlinClass;
import io.ringfence.api.internal.values.VaryingValues;
import io.ringfence.protocol.internal.types.Absence;
import io.ringfence.protocol.internal.types.TypeGraph;
import io.ringfence.protocol.internal.types.TypeGraph.Form;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/** Describes the JSON of declared types as a {@link TypeGraph}, and takes their values apart. */
final class ShapeWalk {
    /** A member of each record that is the key of a map, and may be written as a plain text. */
    static final String AS_TEXT = "(String)";

    private static final Map<Class<?>, Class<?>> SAME_JSON =
            Map.of(
                    OptionalInt.class, Integer.class,
                    OptionalLong.class, Long.class,
                    OptionalDouble.class, Double.class);

    /** The members that the JSON of a value contains. */
    interface Parts {
        /** Whether the test accepts the name and the value of any member. */
        boolean any(Object value, BiPredicate<String, Object> test);
    }

    /** Roles with different mappers may write one class differently. A kind may be a choice too. */
    private record Known(JsonMapper mapper, JavaType type, Form form, boolean hidesKotlin) {}

    /**
     * The value of a field that is null and left out, which a reader of Kotlin may still reject.
     */
    record OmittedNull() {}

    /** A record of the graph, with the reader of its class. */
    private record Described(
            JsonType<?> root,
            JavaType type,
            BeanDeserializerBase reader,
            List<BeanPropertyWriter> fields,
            boolean ofKotlin) {
        /** Whether one constructor gets all the fields. */
        boolean hasOnlyParameters() {
            return !(reader instanceof BuilderBasedDeserializer)
                    && fields.stream()
                            .map(field -> reader.findProperty(field.getName()))
                            .allMatch(CreatorProperty.class::isInstance);
        }
    }

    /** A field of a Java class that has an initial value. */
    record Initial(Class<?> owner, InitialValues.Slot slot, AbsentValues.Absent value) {}

    private final SortedMap<String, TypeGraph.Type> types = new TreeMap<>();
    private final Map<String, Parts> parts = new HashMap<>();
    private final Map<Known, String> names = new HashMap<>();
    private final Map<String, KotlinField> kotlin = new TreeMap<>();
    private final Map<String, Described> records = new TreeMap<>();
    private final Map<Class<?>, AnnotatedMember> wrappers = new HashMap<>();
    private final Set<String> withoutShape = new TreeSet<>();
    private JsonType<?> root;
    private JsonMapper mapper;
    private int depth;

    /** How many classes with a builder or a JsonValue contain the type that is being described. */
    private int opaque;

    /**
     * Precedes the names of an entity's types, which other kinds may use too. A class that several
     * kinds share is named after the first, because it has only one set of stored defaults.
     */
    private String prefix = "";

    static Collection<KotlinField> kotlinFieldsOf(JsonType<?> root) {
        if (!seesKotlin(root.type())) return List.of();
        ShapeWalk walk = new ShapeWalk();
        walk.add(TypeGraph.ROOT, root);
        return walk.kotlin.values();
    }

    static boolean hasInitialValues(JsonType<?> root) {
        ShapeWalk walk = new ShapeWalk();
        walk.add(TypeGraph.ROOT, root);
        return !walk.addAbsences().isEmpty();
    }

    /** Spares the clients of an application without Kotlin the walk. */
    private static boolean seesKotlin(JavaType type) {
        ClassLoader loader = type.getRawClass().getClassLoader();
        return (loader != null && loader.getResource("kotlin/Metadata.class") != null)
                || type.getBindings().getTypeParameters().stream().anyMatch(ShapeWalk::seesKotlin);
    }

    /** By their names in the graph, such as {@code Order.note}. */
    Map<String, KotlinField> kotlinFields() {
        return kotlin;
    }

    void add(String role, JsonType<?> root) {
        this.root = root;
        mapper = root.mapper();
        if (types.isEmpty()) define(TypeGraph.ROOT, Form.RECORD, (value, test) -> false);
        types.get(TypeGraph.ROOT).members().put(role, nameOf(root.type(), role));
    }

    /** Adds a role as a choice among the kinds of entity. */
    void add(String role, SortedMap<String, KindTypes<?, ?, ?, ?>> kinds, Parts ofKind) {
        if (types.isEmpty()) define(TypeGraph.ROOT, Form.RECORD, (value, test) -> false);
        types.get(TypeGraph.ROOT).members().put(role, role);
        SortedMap<String, String> members = define(role, Form.CHOICE, ofKind);
        kinds.forEach(
                (name, kind) -> {
                    prefix = name + ":";
                    int revision = role.equals(ReleaseTypes.STATE) ? kind.first() : 1;
                    for (JsonType<?> each : kind.revisionsOf(role)) {
                        root = each;
                        mapper = root.mapper();
                        members.put(
                                TypeGraph.revision(name, revision++),
                                nameOf(root.type(), prefix + role));
                    }
                });
    }

    /**
     * Completes the graph with what missing fields are read as, which calls the user's
     * constructors. Returns the fields that have an initial value, by their names in the graph.
     */
    Map<String, Initial> addAbsences() {
        Map<String, Initial> initial = new TreeMap<>();
        if (types.isEmpty()) return initial;
        SortedMap<String, String> listed = define(TypeGraph.ABSENCES, Form.RECORD, null);
        records.forEach(
                (name, each) -> {
                    if (each.ofKotlin()) listed.put(name, Absence.KOTLIN.label());
                    else addAbsences(name, each, listed, initial);
                });
        return initial;
    }

    private static void addAbsences(
            String owner, Described of, Map<String, String> listed, Map<String, Initial> initial) {
        Map<String, AbsentValues.Absent> absent = of.root().absentValues().of(of.type());
        Class<?> created = of.reader().getValueInstantiator().getValueClass();
        for (BeanPropertyWriter field : of.fields()) {
            AbsentValues.Absent value = absent.get(field.getName());
            if (value == null || value.absence() == Absence.BLANK) continue;
            String name = owner + "." + field.getName();
            listed.put(name, value.absence().label());
            if (value.absence() != Absence.INITIAL) continue;
            var slot =
                    new InitialValues.Slot(
                            of.root().form(), created, field.getName(), field.getMember());
            initial.put(name, new Initial(of.type().getRawClass(), slot, value));
        }
    }

    /** What makes a Java class read another value each time for that field, if it is missing. */
    Optional<String> whyNotConstant(String owner, String field) {
        Described of = records.get(owner);
        if (of == null || of.ofKotlin()) return Optional.empty();
        AbsentValues.Absent value = of.root().absentValues().of(of.type()).get(field);
        if (value == null || value.absence() == Absence.BLANK || value.absence() == Absence.NULL) {
            return Optional.empty();
        }
        return of.fields().stream()
                .filter(each -> each.getName().equals(field))
                .findAny()
                .flatMap(each -> storedIn(of.type(), each))
                .flatMap(
                        stored ->
                                ConstantDefault.whyNotConstant(stored)
                                        .or(() -> whyVarying(of, stored)))
                .or(() -> Optional.of("differs between calls").filter(any -> value.varies()));
    }

    private static Optional<Field> storedIn(JavaType owner, BeanPropertyWriter field) {
        return Fields.of(owner.getRawClass()).stored().stream()
                .filter(each -> each.getName().equals(field.getMember().getName()))
                .findAny();
    }

    private static Optional<String> whyVarying(Described of, Field field) {
        AnnotatedMember creator = of.reader().getValueInstantiator().getWithArgsCreator();
        return creator != null && creator.getMember() instanceof Constructor<?> constructor
                ? VaryingValues.assignedTo(field, constructor)
                : Optional.empty();
    }

    /** Only real data shows what a Java class substitutes if it rejects the samples. */
    static Substitutes.Check checkOf(JsonType<?> root) {
        ShapeWalk walk = new ShapeWalk();
        walk.add(TypeGraph.ROOT, root);
        Substitutes.Check check = Substitutes.Check.NONE;
        for (Described of : walk.records.values()) {
            if (of.ofKotlin() || !root.absentValues().rejectsSamples(of.type())) continue;
            if (!of.hasOnlyParameters()) return Substitutes.Check.SECOND_READ;
            check = Substitutes.Check.CONSTRUCTORS;
        }
        return check;
    }

    /** The classes and fields whose JSON the graph does not describe. */
    Set<String> withoutShape() {
        return withoutShape;
    }

    boolean isOfEntities() {
        return !prefix.isEmpty();
    }

    TypeGraph graph() {
        return new TypeGraph(types);
    }

    Class<?> classOfRecord(String name) {
        return records.get(name).type().getRawClass();
    }

    /** Null for a plain value. */
    Parts partsOf(String type) {
        return parts.get(type);
    }

    /** {@code place} is the name of the field that has the type. */
    private String nameOf(JavaType type, String place) {
        if (depth > TypeWalk.DEPTH_MAX) return TypeGraph.ANY;
        depth++;
        try {
            Class<?> raw = SAME_JSON.getOrDefault(type.getRawClass(), type.getRawClass());
            if (raw == Optional.class) return nameOf(type.containedTypeOrUnknown(0), place);
            if (raw == byte[].class || raw == char[].class) return raw.getComponentType() + "s";
            if (type.isContainerType()) return container(type, place + "[]");
            if (raw == Iterable.class) {
                JavaType content = type.containedTypeOrUnknown(0);
                return container(mapper.getTypeFactory().constructArrayType(content), place + "[]");
            }
            boolean plain = raw.isPrimitive() || raw.getName().startsWith("java.");
            return plain && !raw.isEnum() ? raw.getName() : named(type);
        } catch (JsonMappingException | InaccessibleObjectException | IllegalArgumentException e) {
            // TypeWalk reports the type, and a group that has data starts nevertheless.
            return TypeGraph.ANY;
        } finally {
            depth--;
        }
    }

    private String named(JavaType type) throws JsonMappingException {
        if (type.isEnumType()) return constants(type);
        String known = known(type, Form.CHOICE);
        if (known != null) return known;
        List<NamedType> kinds = TypeWalk.kindsOf(mapper.getDeserializationConfig(), type);
        if (kinds == null) return record(type);
        Map<Class<?>, String> byClass = new HashMap<>();
        TypeSerializer naming = mapper.getSerializerProviderInstance().findTypeSerializer(type);
        String name = newName(type, Form.CHOICE);
        SortedMap<String, String> members =
                define(
                        name,
                        Form.CHOICE,
                        (value, test) -> test.test(byClass.get(classOf(value)), value));
        for (NamedType each : kinds) {
            JavaType kind = mapper.getTypeFactory().constructSpecializedType(type, each.getType());
            if (!kind.isConcrete() && !kind.isEnumType()) continue;
            String label = label(naming, each.getType());
            byClass.put(each.getType(), label);
            members.put(label, kind.isEnumType() ? constants(kind) : record(kind));
        }
        return name;
    }

    /** The kind's name in the JSON, or {@code property=name} unless the name wraps the value. */
    private static String label(TypeSerializer naming, Class<?> kind) {
        TypeIdResolver ids = naming == null ? null : naming.getTypeIdResolver();
        if (ids == null || ids.getMechanism() == JsonTypeInfo.Id.CUSTOM) {
            return kind.getSimpleName();
        }
        String id = ids.idFromValueAndType(null, kind);
        if (naming.getTypeInclusion() == JsonTypeInfo.As.WRAPPER_OBJECT) return id;
        return Objects.toString(naming.getPropertyName(), "") + "=" + id;
    }

    private static Class<?> classOf(Object value) {
        return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
    }

    private String constants(JavaType type) {
        String known = known(type, Form.ENUM);
        if (known != null) return known;
        Map<Object, String> labels = new HashMap<>();
        String name = newName(type, Form.ENUM);
        SortedMap<String, String> members =
                define(name, Form.ENUM, (value, test) -> test.test(labels.get(value), null));
        for (Object constant : type.getRawClass().getEnumConstants()) {
            JsonNode json = mapper.valueToTree(constant);
            // A constant of a sealed type is wrapped in an object that names its class.
            labels.put(constant, (json.size() == 1 ? json.iterator().next() : json).asText());
            members.put(labels.get(constant), TypeGraph.UNNAMED);
        }
        return name;
    }

    private String record(JavaType type) throws JsonMappingException {
        String known = known(type, Form.RECORD);
        if (known != null) return known;
        JsonDeserializer<?> reader =
                JsonMappers.contextOf(mapper).findContextualValueDeserializer(type, null);
        JsonSerializer<?> writer = mapper.getSerializerProviderInstance().findValueSerializer(type);
        if (writer instanceof JsonValueSerializer) return wrapped(type);
        if (reader instanceof AbstractDeserializer) return TypeGraph.ANY;
        boolean ofFields = writer instanceof BeanSerializer || writer instanceof UnknownSerializer;
        boolean built = reader instanceof BuilderBasedDeserializer;
        // A shape changes how Kotlin's fields are read, and earlier shapes ended at opaque classes.
        boolean hidden = opaque > 0 && KotlinClass.of(type.getRawClass()) != null;
        if (!ofFields || hidden || !(built || reader instanceof BeanDeserializer)) {
            return custom("the class " + type.getRawClass().getSimpleName());
        }
        List<BeanPropertyWriter> fields = new ArrayList<>();
        writer.properties().forEachRemaining(field -> fields.add((BeanPropertyWriter) field));
        String name = newName(type, Form.RECORD);
        SortedMap<String, String> members =
                define(name, Form.RECORD, (value, test) -> anyWritten(fields, value, test));
        if (built) opaque++;
        for (BeanPropertyWriter field : fields) {
            String place = name + "." + field.getName();
            members.put(
                    field.getName(),
                    TypeWalk.isCustomized(field.getMember())
                            ? custom("the field " + place)
                            : nameOf(field.getType(), place));
        }
        if (built) opaque--;
        boolean ofKotlin = !built && addKotlinFields(type, name, fields);
        records.put(
                name, new Described(root, type, (BeanDeserializerBase) reader, fields, ofKotlin));
        return name;
    }

    /** A missing field of such a class is null, so a primitive value counts as its wrapper. */
    private String wrapped(JavaType type) {
        String simple = type.getRawClass().getSimpleName();
        AnnotatedMember value =
                mapper.getSerializationConfig().introspect(type).findJsonValueAccessor();
        if (value == null || TypeWalk.isCustomized(value)) return custom("the class " + simple);
        // Until its value is described, the class may be found within that value.
        names.put(keyOf(type, Form.RECORD), TypeGraph.WRAPPED + TypeGraph.ANY);
        value.fixAccess(true);
        wrappers.put(type.getRawClass(), value);
        JavaType content = value.getType();
        opaque++;
        String name =
                content.isPrimitive()
                        ? ClassUtil.wrapperType(content.getRawClass()).getName()
                        : nameOf(content, prefix + simple);
        opaque--;
        names.put(keyOf(type, Form.RECORD), TypeGraph.WRAPPED + TypeGraph.unwrapped(name));
        return known(type, Form.RECORD);
    }

    /** The {@code JsonValue} of an object, or the object itself if the graph knows of none. */
    Object unwrapped(Object value) {
        for (Map.Entry<Class<?>, AnnotatedMember> each : wrappers.entrySet()) {
            if (each.getKey().isInstance(value)) return each.getValue().getValue(value);
        }
        return value;
    }

    private String custom(String subject) {
        withoutShape.add(subject);
        return TypeGraph.CUSTOM;
    }

    /** Returns whether {@link KotlinInstances} fills in the missing fields of the class. */
    private boolean addKotlinFields(JavaType type, String name, List<BeanPropertyWriter> fields) {
        if (KotlinClass.of(type.getRawClass()) == null) return false;
        BeanDescription owner = mapper.getSerializationConfig().introspect(type);
        Map<String, KotlinClass.Property> properties =
                KotlinFields.of(mapper.getSerializationConfig(), owner);
        for (BeanPropertyWriter field : fields) {
            KotlinClass.Property property = properties.get(field.getName());
            if (property == null) continue;
            kotlin.put(
                    name + "." + field.getName(),
                    new KotlinField(root, owner, property, field.getType()));
            if (property.nonNull() && !field.getType().isPrimitive()) {
                types.get(name).nonNull().add(field.getName());
            }
        }
        return !properties.isEmpty() && KotlinFields.isCreated(owner);
    }

    private static boolean anyWritten(
            List<BeanPropertyWriter> fields, Object owner, BiPredicate<String, Object> test) {
        for (BeanPropertyWriter field : fields) {
            Object value = field.getMember().getValue(owner);
            boolean written = OmittedFields.isWritten(field, value);
            if (!written && value != null) continue;
            if (test.test(field.getName(), written ? value : new OmittedNull())) return true;
        }
        return false;
    }

    private String container(JavaType type, String place) throws JsonMappingException {
        boolean map = type.getKeyType() != null;
        Form form = map ? Form.MAP : type.isTypeOrSubTypeOf(Set.class) ? Form.SET : Form.LIST;
        // An empty list is left out, and a missing array is null.
        if (type.isArrayType()) form = Form.ARRAY;
        String name = unique(place);
        SortedMap<String, String> members = define(name, form, ShapeWalk::anyContent);
        if (map) members.put(TypeGraph.KEY, key(type.getKeyType(), name));
        members.put(TypeGraph.VALUE, nameOf(type.getContentType(), name));
        return name;
    }

    private String key(JavaType type, String place) {
        String name = nameOf(type, place);
        if (types.containsKey(name) && isReadFromText(type)) {
            types.get(name).members().put(AS_TEXT, TypeGraph.UNNAMED);
        }
        return name;
    }

    private boolean isReadFromText(JavaType type) {
        try {
            KeyDeserializer reader = JsonMappers.contextOf(mapper).findKeyDeserializer(type, null);
            return ((NullKeys.Reader) reader).keys() instanceof ValueKeys.Reader keys
                    && keys.readsText();
        } catch (JsonMappingException e) {
            // TypeWalk reports the key.
            return false;
        }
    }

    private static boolean anyContent(Object container, BiPredicate<String, Object> test) {
        if (container instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> each : map.entrySet()) {
                if (test.test(TypeGraph.KEY, each.getKey())) return true;
                if (test.test(TypeGraph.VALUE, each.getValue())) return true;
            }
        } else if (container instanceof Iterable<?> elements) {
            for (Object each : elements) if (test.test(TypeGraph.VALUE, each)) return true;
        } else if (container.getClass().isArray()) {
            for (int i = 0; i < Array.getLength(container); i++) {
                if (test.test(TypeGraph.VALUE, Array.get(container, i))) return true;
            }
        }
        return false;
    }

    /** Null unless the type has been described in that form. */
    private String known(JavaType type, Form form) {
        return names.get(keyOf(type, form));
    }

    /**
     * A class that is also used outside an opaque one keeps the shapes of its Kotlin classes there.
     */
    private Known keyOf(JavaType type, Form form) {
        return new Known(mapper, type, form, opaque > 0 && seesKotlin(type));
    }

    private String newName(JavaType type, Form form) {
        String name = unique(prefix + type.getRawClass().getSimpleName());
        names.put(keyOf(type, form), name);
        return name;
    }

    private String unique(String wanted) {
        String name = wanted;
        for (int n = 2; types.containsKey(name); n++) name = wanted + "#" + n;
        return name;
    }

    private SortedMap<String, String> define(String name, Form form, Parts of) {
        SortedMap<String, String> members = new TreeMap<>();
        types.put(name, new TypeGraph.Type(form, members));
        parts.put(name, of);
        return members;
    }
}
