package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.CollectionDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.MapDeserializer;
import com.fasterxml.jackson.databind.deser.std.StringCollectionDeserializer;
import java.io.IOException;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.pcollections.ConsPStack;
import org.pcollections.PCollection;
import org.pcollections.PMap;
import org.pcollections.PStack;

/**
 * Reads a map or a collection as the kind that was written. Jackson reads the elements, and those
 * of a persistent collection go straight into it, without a second collection in between.
 */
final class ContainerReader extends DelegatingDeserializer {
    /** Takes over the reading of some containers. */
    interface Observer {
        /** For the container that starts at the parser's token; null to read it as usual. */
        Sink at(JsonParser in);
    }

    /** Gets each key with its value; for a collection the keys are null. */
    interface Sink extends BiConsumer<Object, Object> {
        /** Whether it replaces reading into that container, which may be null. */
        boolean canStandFor(Object empty);

        /** The container that has been read. */
        Object end(Object empty, Filler filler) throws IOException;
    }

    /** Adds elements to a mutable map or collection, and returns that. */
    interface Source {
        Object addTo(Object container) throws IOException;
    }

    /** Creates the container that reading those elements would give. */
    interface Filler {
        Object filled(Source elements) throws IOException;
    }

    /** Jackson's readers that can read into a container which they are given. */
    private static final Set<Class<?>> FILLING =
            Set.of(
                    MapDeserializer.class,
                    CollectionDeserializer.class,
                    StringCollectionDeserializer.class);

    private final JsonForm form;
    private final Class<?> declared;
    private final boolean map;
    private final boolean filling;

    /** Null unless a persistent collection is declared, and no module of the user reads it. */
    private final Object persistentEmpty;

    ContainerReader(JsonDeserializer<?> elements, JsonForm form, Class<?> declared) {
        super(elements);
        this.form = form;
        this.declared = declared;
        this.map = Map.class.isAssignableFrom(declared);
        this.filling = FILLING.contains(elements.getClass());
        this.persistentEmpty = filling ? ContainerKind.persistentEmpty(declared) : null;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> elements) {
        return new ContainerReader(elements, form, declared);
    }

    /** Jackson has replaced an abstract type by a class; the context has the declared one. */
    @Override
    public JsonDeserializer<?> createContextual(
            DeserializationContext context, BeanProperty property) throws JsonMappingException {
        JavaType type = context.getContextualType();
        boolean fits = type != null && type.getRawClass().isAssignableFrom(declared);
        return new ContainerReader(
                context.handleSecondaryContextualization(_delegatee, property, type),
                form,
                fits && !type.isJavaLangObject() ? type.getRawClass() : declared);
    }

    /** False if Jackson finds no constructor for the class. */
    boolean canCreate() {
        if (!filling || persistentEmpty != null) return true;
        return ((ValueInstantiator.Gettable) _delegatee).getValueInstantiator().canInstantiate();
    }

    @Override
    public Object getEmptyValue(DeserializationContext context) throws JsonMappingException {
        return persistentEmpty == null ? super.getEmptyValue(context) : persistentEmpty;
    }

    @Override
    public Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
        return form.readsMissingAsEmpty(declared) ? getEmptyValue(context) : null;
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        if (!filling) return super.deserialize(in, context);
        Observer observer = CallAttribute.of(context, Observer.class);
        Sink written = observer == null ? null : observer.at(in);
        if (!in.hasToken(map ? JsonToken.START_ARRAY : JsonToken.START_OBJECT)) {
            return read(in, context, persistentEmpty, written);
        }
        ContainerKind kind = ContainerKind.named(map ? in.nextTextValue() : in.nextFieldName());
        Object empty = kind == null ? null : kind.empty(declared);
        if (empty == null) return context.handleUnexpectedToken(declared, in);
        in.nextToken();
        Object container = read(in, context, empty, written);
        if (in.nextToken().isStructEnd()) return container;
        return context.handleUnexpectedToken(declared, in);
    }

    /**
     * @param empty what to fill; null to leave the choice to Jackson
     * @param sink may be null
     */
    private Object read(JsonParser in, DeserializationContext context, Object empty, Sink sink)
            throws IOException {
        Object target = sink != null && empty == null ? getEmptyValue(context) : empty;
        if (sink != null && sink.canStandFor(target)) {
            super.deserialize(in, context, mutable(sink));
            return sink.end(target, elements -> filled(target, elements));
        }
        if (empty == null) return super.deserialize(in, context);
        return filled(empty, container -> super.deserialize(in, context, container));
    }

    private Object filled(Object empty, Source elements) throws IOException {
        if (KotlinCollections.isDeclared(declared)) {
            Object builder = KotlinCollections.call(empty, "builder");
            return KotlinCollections.call(elements.addTo(builder), "build");
        }
        if (empty instanceof PStack) {
            // It grows at its front.
            return ConsPStack.from((List<?>) elements.addTo(new ArrayList<>()));
        }
        if (!(empty instanceof PMap || empty instanceof PCollection)) return elements.addTo(empty);
        Growing growing = new Growing(empty);
        elements.addTo(mutable(growing));
        return growing.container;
    }

    /** A container that passes on what is added to it. */
    private Object mutable(BiConsumer<Object, Object> sink) {
        return map ? new MapSink(sink) : new CollectionSink(sink);
    }

    private static final class Growing implements BiConsumer<Object, Object> {
        private Object container;

        Growing(Object empty) {
            container = empty;
        }

        @Override
        @SuppressWarnings("unchecked") // Jackson has read the declared types
        public void accept(Object key, Object value) {
            container =
                    container instanceof PMap
                            ? ((PMap<Object, Object>) container).plus(key, value)
                            : ((PCollection<Object>) container).plus(value);
        }
    }

    private static final class MapSink extends AbstractMap<Object, Object> {
        private final BiConsumer<Object, Object> sink;

        MapSink(BiConsumer<Object, Object> sink) {
            this.sink = sink;
        }

        @Override
        public Object put(Object key, Object value) {
            sink.accept(key, value);
            return null;
        }

        @Override
        public Set<Map.Entry<Object, Object>> entrySet() {
            return Set.of();
        }
    }

    private static final class CollectionSink extends AbstractCollection<Object> {
        private final BiConsumer<Object, Object> sink;

        CollectionSink(BiConsumer<Object, Object> sink) {
            this.sink = sink;
        }

        @Override
        public boolean add(Object element) {
            sink.accept(null, element);
            return true;
        }

        @Override
        public Iterator<Object> iterator() {
            return Collections.emptyIterator();
        }

        @Override
        public int size() {
            return 0;
        }
    }
}
