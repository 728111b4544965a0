package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import io.ringfence.api.internal.values.Fields;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * Creates the instances for which Jackson knows no constructor. A class with final fields is
 * created as Java's serialization does it, without its constructor. An {@code object} of Kotlin is
 * its one instance; {@link KotlinInstances} creates Kotlin's other classes.
 */
final class Instances extends ValueInstantiator.Delegating {
    private final Callable<?> create;

    /** The fields that are empty, and not null, if they are missing. */
    private final List<AnnotatedField> initiallyEmpty = new ArrayList<>();

    private Instances(ValueInstantiator found, Callable<?> create) {
        super(found);
        this.create = create;
    }

    /** Returns Jackson's own instantiator, except for a singleton or a class without a creator. */
    static ValueInstantiator of(BeanDescription type, ValueInstantiator found, JsonForm form) {
        Field singleton = singleton(type.getBeanClass());
        if (singleton != null) return new Instances(found, () -> singleton.get(null));
        boolean creatable =
                found.canCreateFromObjectWith()
                        || found.canCreateUsingDelegate()
                        || found.canCreateUsingArrayDelegate();
        if (creatable || !isBlank(type)) return found;
        Constructor<?> blank = withoutConstructor(type.getBeanClass());
        Instances instances = new Instances(found, blank::newInstance);
        for (AnnotatedField field : type.getClassInfo().fields()) {
            Class<?> raw = field.getRawType();
            if (form.readsMissingAsEmpty(raw) || Optionals.emptyOf(raw) != null) {
                field.fixAccess(true);
                instances.initiallyEmpty.add(field);
            }
        }
        return instances;
    }

    /**
     * Whether the type is created without a constructor. All its fields have to be stored then,
     * because nothing would initialize the others.
     */
    static boolean isBlank(BeanDescription type) {
        Class<?> raw = type.getBeanClass();
        if (!type.getType().isConcrete() || type.getType().isContainerType()) return false;
        if (raw.isRecord() || raw.isEnum() || raw.getName().startsWith("java.")) return false;
        if (type.findDefaultConstructor() != null) return false;
        if (type.getClassAnnotations().has(JsonDeserialize.class)) return false;
        return Fields.of(raw).accessible() && Fields.of(raw).unstored().isEmpty();
    }

    private static Field singleton(Class<?> type) {
        if (type.isEnum() || type.isRecord() || !Modifier.isFinal(type.getModifiers())) return null;
        if (!Fields.of(type).stored().isEmpty()) return null;
        for (Field field : type.getDeclaredFields()) {
            boolean one = field.getName().equals("INSTANCE") && field.getType() == type;
            if (one && Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
                return field;
            }
        }
        return null;
    }

    /** By reflection, because the compiler warns of each use of the module jdk.unsupported. */
    static Constructor<?> withoutConstructor(Class<?> type) {
        try {
            Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
            return (Constructor<?>)
                    factory.getMethod(
                                    "newConstructorForSerialization",
                                    Class.class,
                                    Constructor.class)
                            .invoke(
                                    factory.getMethod("getReflectionFactory").invoke(null),
                                    type,
                                    Object.class.getConstructor());
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    type.getName() + " needs a @JsonCreator, or the module jdk.unsupported", e);
        }
    }

    @Override
    public ValueInstantiator createContextual(
            DeserializationContext context, BeanDescription description) {
        return this;
    }

    @Override
    public boolean canInstantiate() {
        return true;
    }

    @Override
    public boolean canCreateUsingDefault() {
        return true;
    }

    @Override
    public Object createUsingDefault(DeserializationContext context) throws IOException {
        Object instance;
        try {
            instance = create.call();
        } catch (Exception e) {
            return context.handleInstantiationProblem(getValueClass(), null, e);
        }
        for (AnnotatedField field : initiallyEmpty) {
            field.setValue(
                    instance,
                    context.findContextualValueDeserializer(field.getType(), null)
                            .getEmptyValue(context));
        }
        return instance;
    }
}
