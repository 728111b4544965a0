package io.ringfence.api.internal.values;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A concrete class of Kotlin: its stored properties, and its primary constructor. Thread-safe. */
public final class KotlinClass {
    private static final ClassValue<KotlinClass> ALL =
            new ClassValue<>() {
                @Override
                protected KotlinClass computeValue(Class<?> type) {
                    KotlinMetadata metadata = KotlinMetadata.of(type);
                    if (metadata == null || Enum.class.isAssignableFrom(type)) return null;
                    if (Modifier.isAbstract(type.getModifiers())) return null;
                    return Fields.of(type).accessible() ? new KotlinClass(type, metadata) : null;
                }
            };

    /**
     * A stored field.
     *
     * @param parameter its position in the primary constructor; negative if it has none
     * @param nonNull whether it must be given a value
     * @param init runs the {@code init} blocks of a value class that is unboxed here; may be null
     */
    public record Property(
            Field field, int parameter, boolean nonNull, boolean lateinit, Method init) {
        /** False for a forbidden null. Throws what the {@code init} of a value class throws. */
        public boolean check(Object value) throws ReflectiveOperationException {
            if (value == null) return !nonNull;
            if (init != null) init.invoke(null, value);
            return true;
        }
    }

    private record Default(Optional<List<Object>> constant, Optional<String> whyNot) {}

    private final Map<Integer, Default> defaults = new ConcurrentHashMap<>();
    private final List<KotlinMetadata.Parameter> parameters;
    private final Map<Field, Property> properties = new HashMap<>();
    private final Constructor<?> primary;
    private final boolean value;

    /** Also takes a bit for each argument that is left out. Null if no parameter has a default. */
    private final Constructor<?> withDefaults;

    private KotlinClass(Class<?> type, KotlinMetadata metadata) {
        parameters = metadata.parameters();
        value = initOfValue(type) != null;
        Map<String, Field> byName = new HashMap<>();
        Fields.of(type).stored().forEach(field -> byName.put(field.getName(), field));
        List<Field> taken = parameters.stream().map(each -> byName.get(each.name())).toList();
        primary = primary(type, taken, metadata.descriptor());
        withDefaults = primary == null ? null : withDefaults(primary);
        for (Field field : Fields.of(type).stored()) {
            properties.put(field, describe(field, primary == null ? -1 : taken.indexOf(field)));
        }
    }

    /** Null for any other class. */
    public static KotlinClass of(Class<?> type) {
        return ALL.get(type);
    }

    /** Whether the class is a value class, whose one field stands for it. */
    public static boolean isValue(Class<?> type) {
        return of(type) != null && of(type).value;
    }

    private static Method initOfValue(Class<?> type) {
        List<Field> fields = Fields.of(type).stored();
        for (Method each : type.getDeclaredMethods()) {
            if (!each.getName().equals("constructor-impl") || fields.size() != 1) continue;
            boolean primary =
                    List.of(each.getParameterTypes()).equals(List.of(fields.get(0).getType()));
            if (primary && each.trySetAccessible()) return each;
        }
        return null;
    }

    /** Of several constructors that fit, the descriptor tells the primary one. */
    private Constructor<?> primary(Class<?> type, List<Field> taken, String descriptor) {
        List<Constructor<?>> found =
                Arrays.stream(type.getDeclaredConstructors())
                        .filter(each -> each.getParameterCount() == taken.size())
                        .filter(each -> descriptor.isEmpty() || isDescribed(each, descriptor))
                        .filter(
                                each ->
                                        IntStream.range(0, taken.size())
                                                .allMatch(i -> fits(each, i, taken.get(i))))
                        .toList();
        return found.size() == 1 && found.get(0).trySetAccessible() ? found.get(0) : null;
    }

    /** With a value class, the descriptor may go on with a marker. */
    private static boolean isDescribed(Constructor<?> constructor, String descriptor) {
        return descriptor.startsWith(
                Arrays.stream(constructor.getParameterTypes())
                        .map(Class::descriptorString)
                        .collect(Collectors.joining("", "(", "")));
    }

    private boolean fits(Constructor<?> constructor, int parameter, Field field) {
        return field == null
                ? parameters.get(parameter).hasDefault()
                : constructor.getParameterTypes()[parameter] == field.getType();
    }

    /**
     * Plugins and secondary constructors have synthetic constructors too. One of them can have
     * these parameters only where the wanted one boxes a value class, and that one does not.
     */
    private Constructor<?> withDefaults(Constructor<?> primary) {
        if (parameters.stream().noneMatch(KotlinMetadata.Parameter::hasDefault)) return null;
        return Arrays.stream(primary.getDeclaringClass().getDeclaredConstructors())
                .filter(each -> each.isSynthetic() && takesMasks(each.getParameterTypes()))
                .max(Comparator.comparingLong(this::boxedParameters))
                .filter(Constructor::trySetAccessible)
                .orElse(null);
    }

    private boolean takesMasks(Class<?>[] types) {
        int count = parameters.size();
        int marker = count + (count + Integer.SIZE - 1) / Integer.SIZE;
        return types.length == marker + 1
                && types[marker].getName().equals("kotlin.jvm.internal.DefaultConstructorMarker")
                && IntStream.range(count, marker).allMatch(i -> types[i] == int.class)
                && IntStream.range(0, count)
                        .allMatch(i -> types[i] == primaryType(i) || isBoxed(types[i], i));
    }

    private Class<?> primaryType(int parameter) {
        return primary.getParameterTypes()[parameter];
    }

    /** A default of a value class that may wrap null is boxed, so that null can stand for none. */
    private boolean isBoxed(Class<?> type, int parameter) {
        Class<?> content = primaryType(parameter);
        return parameters.get(parameter).hasDefault()
                && !content.isPrimitive()
                && KotlinMetadata.of(type) != null
                && initOfValue(type) != null
                && Fields.of(type).stored().get(0).getType() == content;
    }

    private long boxedParameters(Constructor<?> constructor) {
        Class<?>[] types = constructor.getParameterTypes();
        return IntStream.range(0, parameters.size()).filter(i -> isBoxed(types[i], i)).count();
    }

    private static Property describe(Field field, int parameter) {
        KotlinMetadata owner = KotlinMetadata.of(field.getDeclaringClass());
        KotlinMetadata.Property declared =
                owner == null ? null : owner.properties().get(field.getName());
        if (declared == null) return new Property(field, parameter, false, false, null);
        boolean nonNull = declared.nonNull() && !declared.lateinit();
        Class<?> unboxed = unboxed(field, declared.descriptor());
        // A value class may wrap null.
        if (unboxed != null) nonNull &= describe(Fields.of(unboxed).stored().get(0), 0).nonNull();
        Method init = initOfValue(unboxed == null ? field.getDeclaringClass() : unboxed);
        return new Property(field, parameter, nonNull, declared.lateinit(), init);
    }

    /** The value class that the field holds as its content; null if there is none. */
    private static Class<?> unboxed(Field field, String descriptor) {
        if (!descriptor.startsWith("L")) return null;
        String name = descriptor.substring(1, descriptor.length() - 1).replace('/', '.');
        if (name.equals(field.getType().getName())) return null;
        try {
            Class<?> type = Class.forName(name, false, field.getDeclaringClass().getClassLoader());
            return initOfValue(type) == null ? null : type;
        } catch (ClassNotFoundException e) {
            // Types such as kotlin.Function1 exist only in the compiler.
            return null;
        }
    }

    /** Whether it is or holds a value class, for which the compiler hides its constructor. */
    public boolean hasValueClass() {
        return properties.values().stream()
                .anyMatch(each -> each.init() != null || isValue(each.field().getType()));
    }

    /** Null for a field that is not stored. */
    public Property property(Field field) {
        return properties.get(field);
    }

    /** Null if it takes a value that is not stored, and has no default for it. */
    public Constructor<?> primary() {
        return primary;
    }

    public boolean hasDefault(Property property) {
        return withDefaults != null
                && property.parameter() >= 0
                && parameters.get(property.parameter()).hasDefault();
    }

    /** The default as the one element of a list; empty if there is none, or it is not constant. */
    public Optional<List<Object>> constantDefault(Property property) {
        return hasDefault(property) ? evaluated(property).constant() : Optional.empty();
    }

    /** What a default does that is not known to be constant, such as "calls Instant.now". */
    public Optional<String> whyNotConstant(Property property) {
        return hasDefault(property) ? evaluated(property).whyNot() : Optional.empty();
    }

    private Default evaluated(Property property) {
        return defaults.computeIfAbsent(property.parameter(), this::evaluate);
    }

    private Default evaluate(int parameter) {
        try {
            Object result = ConstantDefault.of(withDefaults, parameters.size(), parameter);
            Class<?> type = withDefaults.getParameterTypes()[parameter];
            if (type != primaryType(parameter)) {
                result = Fields.get(Fields.of(type).stored().get(0), result);
            }
            return new Default(Optional.of(Collections.singletonList(result)), Optional.empty());
        } catch (NotConstant e) {
            return new Default(Optional.empty(), Optional.of(e.getMessage()));
        }
    }

    /**
     * Calls the primary constructor, with the defaults of the parameters that have no value, and
     * then gives all fields their values.
     *
     * @param given the property of each value; null where there is no value
     * @param blank creates the instance if there is no {@link #primary}
     */
    public Object create(Property[] given, Object[] values, Constructor<?> blank)
            throws ReflectiveOperationException {
        for (int i = 0; i < given.length; i++) {
            if (given[i] != null) given[i].check(values[i]);
        }
        Object instance = primary == null ? blank.newInstance() : construct(given, values);
        if (instance instanceof Record) return instance;
        for (int i = 0; i < given.length; i++) {
            if (given[i] == null || isSettled(given[i].field(), instance, values[i])) continue;
            Fields.set(given[i].field(), instance, values[i]);
        }
        return instance;
    }

    /** From JDK 26 on, the JVM warns when a final field is set, so only other values are. */
    private static boolean isSettled(Field field, Object instance, Object value) {
        if (!Modifier.isFinal(field.getModifiers())) return false;
        Object made = Fields.get(field, instance);
        if (made == value) return true;
        if (made instanceof Collection<?> some && value instanceof Collection<?> others) {
            return some.isEmpty() && others.isEmpty();
        }
        // The equals of any other class might overlook a field.
        return (field.getType().isPrimitive() || made instanceof String) && made.equals(value);
    }

    private Object construct(Property[] known, Object[] values)
            throws ReflectiveOperationException {
        Constructor<?> called = withDefaults == null ? primary : withDefaults;
        Class<?>[] types = called.getParameterTypes();
        Object[] arguments = new Object[types.length];
        boolean[] given = new boolean[parameters.size()];
        for (int i = 0; i < known.length; i++) {
            int at = known[i] == null ? -1 : known[i].parameter();
            if (at < 0) continue;
            boolean boxes = types[at] != known[i].field().getType();
            arguments[at] = boxes ? boxed(types[at], values[i]) : values[i];
            given[at] = true;
        }
        for (int i = 0; i < types.length; i++) {
            if (arguments[i] != null || !types[i].isPrimitive()) continue;
            // The masks are ints, for which reflection would be slow.
            arguments[i] =
                    types[i] == int.class
                            ? (Object) 0
                            : Array.get(Array.newInstance(types[i], 1), 0);
        }
        for (int i = 0; withDefaults != null && i < given.length; i++) {
            int mask = given.length + i / Integer.SIZE;
            if (!given[i]) arguments[mask] = (int) arguments[mask] | (1 << (i % Integer.SIZE));
        }
        return called.newInstance(arguments);
    }

    private static Object boxed(Class<?> type, Object content) throws ReflectiveOperationException {
        return of(type).primary.newInstance(content);
    }
}
