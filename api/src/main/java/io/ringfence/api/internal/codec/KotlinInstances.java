package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.util.ClassUtil;
import io.ringfence.api.internal.values.Fields;
import io.ringfence.api.internal.values.KotlinClass;
import io.ringfence.api.internal.values.KotlinClass.Property;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Creates a Kotlin class through its primary constructor, and fills in the missing fields. */
final class KotlinInstances extends ValueInstantiator.Delegating {
    /** A missing field that the constructor initializes. */
    private static final Object DECLARED = new Object();

    private final BeanDescription type;
    private final KotlinClass kotlin;
    private final KotlinFields fields;
    private final Constructor<?> blank;
    private final List<Property> properties = new ArrayList<>();

    /** Jackson replaces the elements as it resolves them. */
    private SettableBeanProperty[] arguments;

    private KotlinInstances(ValueInstantiator found, BeanDescription type, KotlinFields fields) {
        super(found);
        this.type = type;
        this.fields = fields;
        this.kotlin = KotlinClass.of(type.getBeanClass());
        this.blank =
                kotlin.primary() == null ? Instances.withoutConstructor(type.getBeanClass()) : null;
    }

    /**
     * Has Jackson collect all fields before it asks for an instance. Leaves other classes alone.
     */
    static void install(
            DeserializationConfig config,
            BeanDescription type,
            BeanDeserializerBuilder builder,
            KotlinFields fields) {
        Map<String, Property> byName = KotlinFields.of(config, type);
        if (byName.isEmpty() || !KotlinFields.isCreated(type)) return;
        KotlinInstances instances =
                new KotlinInstances(builder.getValueInstantiator(), type, fields);
        List<SettableBeanProperty> arguments = new ArrayList<>();
        builder.getProperties()
                .forEachRemaining(
                        each -> {
                            if (!byName.containsKey(each.getName())) return;
                            instances.properties.add(byName.get(each.getName()));
                            arguments.add(new Argument(each, arguments.size()));
                        });
        instances.arguments = arguments.toArray(SettableBeanProperty[]::new);
        builder.setValueInstantiator(instances);
        arguments.forEach(each -> builder.addOrReplaceProperty(each, true));
    }

    @Override
    public boolean canInstantiate() {
        return true;
    }

    @Override
    public boolean canCreateUsingDefault() {
        return false;
    }

    @Override
    public boolean canCreateFromObjectWith() {
        return true;
    }

    @Override
    public SettableBeanProperty[] getFromObjectArguments(DeserializationConfig config) {
        return arguments;
    }

    @Override
    public Object createFromObjectWith(
            DeserializationContext context,
            SettableBeanProperty[] resolved,
            PropertyValueBuffer read)
            throws IOException {
        Property[] given = new Property[resolved.length];
        Object[] values = new Object[resolved.length];
        for (int i = 0; i < resolved.length; i++) {
            SettableBeanProperty each = resolved[i];
            Property property = properties.get(each.getCreatorIndex());
            boolean present = read.hasParameter(each);
            Object value = present ? read.getParameter(each) : missing(context, each, property);
            if (value == null && property.nonNull()) {
                throw failure(
                        context,
                        "."
                                + each.getName()
                                + (present
                                        ? " is null, but is not nullable. If stored data has that"
                                                + " null, make it nullable"
                                        : " is missing, and is not nullable. If stored data lacks"
                                                + " it, give it a default"),
                        null);
            }
            if (!DECLARED.equals(value)) given[i] = property;
            values[i] = value;
        }
        try {
            return kotlin.create(given, values, blank);
        } catch (InvocationTargetException e) {
            ClassUtil.throwIfError(e.getCause());
            throw failure(
                    context,
                    " rejects its values ("
                            + e.getCause()
                            + "). If they are stored, move the check from init to where commands"
                            + " are decided",
                    e.getCause());
        } catch (ReflectiveOperationException e) {
            throw failure(context, " cannot be created: " + e, e);
        }
    }

    private Object missing(
            DeserializationContext context, SettableBeanProperty argument, Property property)
            throws JsonMappingException {
        String stored = fields.stored(property);
        if (stored != null) {
            Object value = fields.read(stored, argument.getType());
            // Earlier builds stored the null from the constructor of the plugin no-arg.
            return value == null && property.nonNull() && kotlin.hasDefault(property)
                    ? DECLARED
                    : value;
        }
        boolean declared =
                kotlin.hasDefault(property) || (property.parameter() < 0 && blank == null);
        MissingFields.Use use = fields.missing().use();
        boolean whole =
                use == MissingFields.Use.WHOLE_REPLY
                        || (use == MissingFields.Use.EXPORT
                                && argument.getAnnotation(JsonInclude.class) == null);
        boolean required = KotlinFields.isRequired(property, fields.form());
        if (declared && (whole || required)) return DECLARED;
        // Such a class leaves out only what its constructor without parameters fills in.
        if (type.findDefaultConstructor() != null && (required || !fields.missing().shaped())) {
            return Fields.get(property.field(), type.instantiateBean(true));
        }
        Class<?> raw = argument.getType().getRawClass();
        if (raw.isPrimitive()) return ClassUtil.defaultValue(raw);
        boolean empty = fields.form().readsMissingAsEmpty(raw) || Optionals.emptyOf(raw) != null;
        return empty ? argument.getValueDeserializer().getEmptyValue(context) : null;
    }

    private JsonMappingException failure(
            DeserializationContext context, String problem, Throwable cause) {
        return JsonMappingException.from(
                context, type.getBeanClass().getSimpleName() + problem, cause);
    }

    /** A field that is read as an argument of the constructor. */
    private static final class Argument extends SettableBeanProperty.Delegating {
        private final int index;

        Argument(SettableBeanProperty field, int index) {
            super(field);
            this.index = index;
        }

        @Override
        protected SettableBeanProperty withDelegate(SettableBeanProperty field) {
            return new Argument(field, index);
        }

        @Override
        public int getCreatorIndex() {
            return index;
        }
    }
}
