package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.annotation.JacksonInject;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.ringfence.api.internal.values.Fields;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.lang.reflect.InaccessibleObjectException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Visits all types that the JSON of a value can contain, and names those that cannot work. */
public final class TypeWalk {
    private static final String MODULE = "add a Jackson module for it with JsonMapping.with";

    /** Jackson reads these as whatever the JSON looks like, whatever was written. */
    private static final Set<Class<?>> TOO_GENERAL =
            Set.of(Object.class, Number.class, Serializable.class);

    /** Annotations with which the user defines how a field is written or read. */
    private static final List<Class<? extends Annotation>> CUSTOMIZED =
            List.of(JsonDeserialize.class, JsonTypeInfo.class, JacksonInject.class);

    /** Stops the recursion for a generic type that contains itself with a larger argument. */
    static final int DEPTH_MAX = 50;

    private final JsonMapper mapper;
    private final DeserializationConfig config;
    private final Set<JavaType> seen = new HashSet<>();
    private final List<String> problems = new ArrayList<>();

    private record Path(String root, List<String> fields) {
        Path then(String field) {
            List<String> longer = new ArrayList<>(fields);
            longer.add(field);
            return new Path(root, longer);
        }

        @Override
        public String toString() {
            return fields.isEmpty() ? root : String.join(" → ", fields);
        }
    }

    private TypeWalk(JsonMapper mapper) {
        this.mapper = mapper;
        this.config = mapper.getDeserializationConfig();
    }

    /**
     * @param role what the values are, such as "the state"
     */
    public static List<String> problems(JsonType<?> root, String role) {
        TypeWalk walk = new TypeWalk(root.mapper());
        walk.visit(root.type(), new Path(role, List.of()));
        return walk.problems;
    }

    private void visit(JavaType type, Path path) {
        if (type.isPrimitive() || path.fields().size() > DEPTH_MAX) return;
        if (TOO_GENERAL.contains(type.getRawClass())) {
            report(
                    path,
                    type,
                    "does not say which class to read, so a Long would come back as an Integer."
                            + " Declare a specific type, or a sealed interface of records");
        } else if (type.isContainerType() || type.isReferenceType()) {
            visitContainer(type, path);
        } else if (seen.add(type)) {
            JsonTypeInfo.Value named =
                    config.getAnnotationIntrospector().findPolymorphicTypeInfo(config, info(type));
            if (named == null) visitClass(type, path);
            else visitSubtypes(type, named, path);
        }
    }

    private void visitContainer(JavaType type, Path path) {
        boolean standard = type.isArrayType() || isOfJdk(type);
        if (!standard && !seen.add(type)) return;
        int before = problems.size();
        if (type.getKeyType() != null) visitKey(type.getKeyType(), path);
        visit(type.getContentType(), path);
        if (problems.size() > before || isOfJdk(type)) return;
        try {
            JsonDeserializer<?> reader = reader(type);
            if (reader instanceof ContainerReader container && !container.canCreate()) {
                report(
                        path,
                        type,
                        "cannot be created. Declare a collection of the JDK or of"
                                + " PCollections, or "
                                + MODULE);
            }
        } catch (JsonMappingException e) {
            // The contents are reported where they were met first.
            if (problems.isEmpty()) report(path, type, unusable(e));
        }
    }

    private void visitKey(JavaType type, Path path) {
        KeyDeserializer reader;
        try {
            reader =
                    ((NullKeys.Reader)
                                    JsonMappers.contextOf(mapper).findKeyDeserializer(type, null))
                            .keys();
        } catch (JsonMappingException e) {
            report(
                    path,
                    type,
                    "cannot be the key of a map. Use a String or a record, or " + MODULE);
            return;
        }
        boolean asJson = reader instanceof ValueKeys.Reader keys && !keys.readsText();
        if (asJson || TOO_GENERAL.contains(type.getRawClass())) visit(type, path);
        boolean value = !type.isConcrete() || Fields.of(type.getRawClass()).hasEquals();
        if (!value && !type.isJavaLangObject() && !type.isTypeOrSubTypeOf(Comparable.class)) {
            report(path, type, "is the key of a map, and has no equals. Make it a record");
        }
    }

    private void visitSubtypes(JavaType type, JsonTypeInfo.Value named, Path path) {
        Map<String, Class<?>> names = new HashMap<>();
        for (NamedType each : kindsOf(config, type)) {
            Class<?> raw = each.getType();
            JavaType subtype = config.constructSpecializedType(type, raw);
            boolean byName = named.getIdType() == JsonTypeInfo.Id.NAME && each.hasName();
            if (subtype.isConcrete() || subtype.isEnumType()) {
                Class<?> other = byName ? names.put(each.getName(), raw) : null;
                if (other != null) reportSharedName(path, type, other, raw);
                if (raw == type.getRawClass() || seen.add(subtype)) visitClass(subtype, path);
            } else if (byName
                    && config.getAnnotationIntrospector().findSubtypes(info(subtype)) == null
                    && !info(type).hasAnnotation(JsonTypeInfo.class)) {
                report(path, subtype, "is not sealed, so its subtypes are unknown. Make it sealed");
            }
        }
    }

    /** The subtypes that the JSON names, in a fixed order; null if the JSON names none. */
    static List<NamedType> kindsOf(DeserializationConfig config, JavaType type) {
        AnnotatedClass info = config.introspectClassAnnotations(type).getClassInfo();
        if (config.getAnnotationIntrospector().findPolymorphicTypeInfo(config, info) == null) {
            return null;
        }
        return config.getSubtypeResolver().collectAndResolveSubtypesByClass(config, info).stream()
                .filter(each -> type.getRawClass().isAssignableFrom(each.getType()))
                .filter(each -> !each.getType().isAnonymousClass())
                .sorted(Comparator.comparing(each -> each.getType().getName()))
                .toList();
    }

    static boolean isCustomized(AnnotatedMember member) {
        return CUSTOMIZED.stream().anyMatch(member::hasAnnotation);
    }

    private void reportSharedName(Path path, JavaType type, Class<?> one, Class<?> other) {
        report(
                path,
                type,
                ("permits both %s and %s, which have the same name in JSON, so one is read as the"
                     + " other. Rename one of them; in a group that has data, the one whose values"
                     + " are rejected")
                        .formatted(nested(one), nested(other)));
    }

    private void visitClass(JavaType type, Path path) {
        int before = problems.size();
        try {
            JsonDeserializer<?> reader = reader(type);
            if (reader instanceof AbstractDeserializer) {
                report(
                        path,
                        type,
                        isOfJdk(type)
                                ? "is abstract. Declare a specific type, or " + MODULE
                                : "is abstract and not sealed, so the JSON does not say which class"
                                        + " to read. Make it sealed");
            } else if (reader instanceof UnsupportedTypeDeserializer
                    || (reader instanceof BeanDeserializer && isOfJdk(type))) {
                report(path, type, "has no JSON. Store its data in a record, or " + MODULE);
            } else if (reader instanceof BeanDeserializer bean) {
                visitBean(type, bean.getValueInstantiator(), path);
            }
        } catch (JsonMappingException | InaccessibleObjectException e) {
            // Jackson fails for the whole type if it fails for one of its fields.
            if (!isOfJdk(type)) visitFields(type, path);
            if (problems.size() == before && (isOfJdk(type) || before == 0)) {
                report(
                        path,
                        type,
                        isOfJdk(type)
                                ? "has no JSON. Store its data in a record, or " + MODULE
                                : unusable(e));
            }
        }
    }

    private void visitBean(JavaType type, ValueInstantiator creator, Path path) {
        if (config.introspect(type).findJsonValueAccessor() != null) return;
        if (creator.canCreateUsingDelegate() || creator.canCreateUsingArrayDelegate()) return;
        if (ClassUtil.isNonStaticInnerClass(type.getRawClass())) {
            report(path, type, "is an inner class. Make it static");
        } else if (!creator.canCreateUsingDefault() && !creator.canCreateFromObjectWith()) {
            report(
                    path,
                    type,
                    "has fields that are not stored, and no constructor that would initialize"
                            + " them. Add one without parameters, or a @JsonCreator");
        } else {
            visitFields(type, path);
        }
    }

    private void visitFields(JavaType type, Path path) {
        BeanDescription description = mapper.getSerializationConfig().introspect(type);
        for (BeanPropertyDefinition field : description.findProperties()) {
            AnnotatedMember member = field.getAccessor();
            if (member == null || isCustomized(member)) continue;
            String step = type.getRawClass().getSimpleName() + "." + field.getInternalName();
            visit(member.getType(), path.then(step));
        }
    }

    private JsonDeserializer<?> reader(JavaType type) throws JsonMappingException {
        return JsonMappers.contextOf(mapper).findContextualValueDeserializer(type, null);
    }

    private AnnotatedClass info(JavaType type) {
        return config.introspectClassAnnotations(type).getClassInfo();
    }

    private static boolean isOfJdk(JavaType type) {
        return type.getRawClass().getName().startsWith("java.");
    }

    private static String unusable(Exception e) {
        String why = e instanceof JsonMappingException m ? m.getOriginalMessage() : e.getMessage();
        return "cannot be read (" + why + "). Make it a record, or " + MODULE;
    }

    private static String nested(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return outer == null ? type.getName() : outer.getSimpleName() + "." + type.getSimpleName();
    }

    private void report(Path path, JavaType type, String problem) {
        problems.add(path + ": " + type.getRawClass().getSimpleName() + " " + problem);
    }
}
