package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import io.ringfence.api.internal.values.Difference;
import io.ringfence.api.internal.values.KotlinClass;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks with stored data what the samples could not show: that a constructor which fills a missing
 * field always fills in the same value. Only such an object is created twice (ADR 0073).
 */
final class Substitutes extends ValueInstantiator.Delegating {
    /** How the stored values of a type are checked. */
    enum Check {
        /** All its classes accept the samples. */
        NONE,
        CONSTRUCTORS,
        /** A builder or a setter does not say which fields were missing. */
        SECOND_READ
    }

    private static final String VARYING =
            "a constructor gives %s another value at each read: use a constant, or none";

    /** By the name of a field: whether an object has a value there. */
    private final Map<String, Predicate<Object>> filled = new HashMap<>();

    private Substitutes(ValueInstantiator found, Iterable<BeanPropertyWriter> all, JsonForm form) {
        super(found);
        for (BeanPropertyWriter field : all) {
            Predicate<Object> blank = OmittedFields.isBlank(field.getType(), form);
            filled.put(field.getName(), owner -> !blank.test(field.getMember().getValue(owner)));
        }
    }

    /**
     * Installs the check in all Java classes, because a rejected sample is missing in others too.
     */
    static Module module(JsonMappers mappers, JsonForm form) {
        BeanDeserializerModifier installer =
                new BeanDeserializerModifier() {
                    @Override
                    public BeanDeserializerBuilder updateBuilder(
                            DeserializationConfig config,
                            BeanDescription type,
                            BeanDeserializerBuilder builder) {
                        ValueInstantiator found = builder.getValueInstantiator();
                        if (found.canCreateFromObjectWith()
                                && builder.getBuildMethod() == null
                                && KotlinClass.of(type.getBeanClass()) == null) {
                            var fields = mappers.absentValues(form).fields(type.getType());
                            builder.setValueInstantiator(new Substitutes(found, fields, form));
                        }
                        return builder;
                    }
                };
        return new SimpleModule("ringfence-substitutes").setDeserializerModifier(installer);
    }

    /** The complaint about two reads of the same JSON; empty if they are equal. */
    static Optional<String> whyVarying(Object first, Object second) {
        return Difference.ignoringOrder(first, second)
                .map(difference -> VARYING.formatted(difference.split(" ", 2)[0]));
    }

    @Override
    public Object createUsingDefaultOrWithoutArguments(DeserializationContext context)
            throws IOException {
        return delegate().createUsingDefaultOrWithoutArguments(context);
    }

    @Override
    public Object createFromObjectWith(
            DeserializationContext context,
            SettableBeanProperty[] parameters,
            PropertyValueBuffer read)
            throws IOException {
        Object created = super.createFromObjectWith(context, parameters, read);
        for (SettableBeanProperty each : parameters) {
            Predicate<Object> field = read.hasParameter(each) ? null : filled.get(each.getName());
            if (field == null || created == null || !field.test(created)) continue;
            Optional<String> why =
                    whyVarying(created, super.createFromObjectWith(context, parameters, read));
            if (why.isPresent()) throw JsonMappingException.from(context, why.get());
            break;
        }
        return created;
    }
}
