package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives the missing fields of a Java class the initial values that the group has stored, after a
 * release has changed them (ADR 0072).
 */
final class InitialValues extends ValueInstantiator.Delegating {
    /**
     * A field with an initial value.
     *
     * @param created the field's class, or its builder
     * @param name in the JSON
     */
    record Slot(JsonForm form, Class<?> created, String name, AnnotatedMember getter) {}

    private record Stored(SettableBeanProperty property, AnnotatedMember getter, String json) {}

    private final List<Stored> fields;
    private final KotlinFields defaults;

    private InitialValues(ValueInstantiator found, List<Stored> fields, KotlinFields defaults) {
        super(found);
        this.fields = fields;
        this.defaults = defaults;
    }

    /** Leaves a class alone whose initial values are the stored ones. */
    static void install(BeanDeserializerBuilder builder, KotlinFields defaults) {
        ValueInstantiator found = builder.getValueInstantiator();
        List<Stored> fields = new ArrayList<>();
        for (var each : defaults.missing().initial().entrySet()) {
            Slot slot = each.getKey();
            if (slot.form() != defaults.form() || slot.created() != found.getValueClass()) continue;
            builder.getProperties()
                    .forEachRemaining(
                            property -> {
                                if (!property.getName().equals(slot.name())) return;
                                fields.add(new Stored(property, slot.getter(), each.getValue()));
                            });
        }
        if (fields.isEmpty()) return;
        builder.setValueInstantiator(new InitialValues(found, fields, defaults));
    }

    @Override
    public Object createUsingDefault(DeserializationContext context) throws IOException {
        return initialized(super.createUsingDefault(context));
    }

    /** A constructor may substitute a value only in some cases, so it is asked first. */
    @Override
    public Object createFromObjectWith(
            DeserializationContext context,
            SettableBeanProperty[] parameters,
            PropertyValueBuffer read)
            throws IOException {
        Object[] arguments = read.getParameters(parameters).clone();
        Object created = createFromObjectWith(context, arguments);
        boolean substituted = false;
        for (Stored each : fields) {
            if (!isParameter(each) || read.hasParameter(each.property())) continue;
            if (isBlank(each, created)) continue;
            arguments[each.property().getCreatorIndex()] = value(each);
            substituted = true;
        }
        return initialized(substituted ? createFromObjectWith(context, arguments) : created);
    }

    private boolean isBlank(Stored field, Object created) {
        return field.getter().getDeclaringClass().isInstance(created)
                && OmittedFields.isBlank(field.property().getType(), defaults.form())
                        .test(field.getter().getValue(created));
    }

    /** The fields that the JSON has are set after these. */
    private Object initialized(Object created) throws IOException {
        Object result = created;
        for (Stored each : fields) {
            if (!isParameter(each)) result = each.property().setAndReturn(result, value(each));
        }
        return result;
    }

    private static boolean isParameter(Stored field) {
        return field.property() instanceof CreatorProperty;
    }

    private Object value(Stored field) {
        return defaults.read(field.json(), field.property().getType());
    }
}
