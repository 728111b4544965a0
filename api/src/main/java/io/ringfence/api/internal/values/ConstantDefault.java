package io.ringfence.api.internal.values;

import static io.ringfence.api.internal.values.Opcodes.DYNAMIC;
import static io.ringfence.api.internal.values.Opcodes.FIRST_RETURN;
import static io.ringfence.api.internal.values.Opcodes.GET_FIELD;
import static io.ringfence.api.internal.values.Opcodes.GET_STATIC;
import static io.ringfence.api.internal.values.Opcodes.INTERFACE;
import static io.ringfence.api.internal.values.Opcodes.LOAD_THIS;
import static io.ringfence.api.internal.values.Opcodes.NEW;
import static io.ringfence.api.internal.values.Opcodes.PUT_FIELD;
import static io.ringfence.api.internal.values.Opcodes.PUT_STATIC;
import static io.ringfence.api.internal.values.Opcodes.RETURN;
import static io.ringfence.api.internal.values.Opcodes.SPECIAL;
import static io.ringfence.api.internal.values.Opcodes.STATIC;
import static io.ringfence.api.internal.values.Opcodes.THROW;
import static io.ringfence.api.internal.values.Opcodes.VIRTUAL;

import io.ringfence.api.internal.values.ClassCode.Member;
import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Evaluates the default of a Kotlin constructor's parameter, or the initializer of a Java field,
 * from its bytecode (ADR 0073). It follows the application's functions, constructors and constants,
 * and calls only what {@link PureLibrary} lists. Calling the constructor would need values for the
 * other parameters, and would not show where a value comes from.
 *
 * <p>A listed method is trusted by its name, and so are the application's {@code equals}, {@code
 * hashCode} and {@code compareTo} when a collection calls them. Any other method of the JDK, and
 * any instruction that {@link Bytecode} lacks, counts as not constant even if its result is.
 */
public final class ConstantDefault {
    private static final int STEPS_MAX = 100_000;
    private static final int DEPTH_MAX = 50;

    /** Stands for an object until its constructor has been followed, and for a lambda. */
    private static final class Draft {
        private final Class<?> type;
        private final Map<Field, Object> fields = new HashMap<>();

        Draft(Class<?> type) {
            this.type = type;
        }
    }

    private final Map<Class<?>, ClassCode> classes = new HashMap<>();

    /** So that a static field is one object, however often it is read. */
    private final Map<Field, Object> statics = new HashMap<>();

    /** The object of which only one initializer runs; null for any other evaluation. */
    private Draft incomplete;

    private int steps;
    private int depth;

    private ConstantDefault() {}

    /**
     * @param parameters how many the constructor has before its masks
     * @throws NotConstant unless every node is known to compute that value
     */
    static Object of(Constructor<?> withDefaults, int parameters, int parameter) {
        return attempt(() -> new ConstantDefault().evaluate(withDefaults, parameters, parameter));
    }

    /**
     * What the initializer of a Java field does that is not known to be constant. Empty also if the
     * field has no initializer.
     */
    public static Optional<String> whyNotConstant(Field field) {
        try {
            attempt(() -> new ConstantDefault().initializer(field));
            return Optional.empty();
        } catch (NotConstant e) {
            return Optional.of(e.getMessage());
        }
    }

    private interface Evaluation {
        Object run() throws Throwable;
    }

    private static Object attempt(Evaluation evaluation) {
        try {
            return evaluation.run();
        } catch (NotConstant | VirtualMachineError e) {
            throw e;
        } catch (Throwable e) {
            throw new NotConstant("cannot be evaluated: " + e);
        }
    }

    /**
     * The constructor assigns each default that a mask asks for, and then calls the primary one.
     */
    private Object evaluate(Constructor<?> withDefaults, int parameters, int parameter)
            throws Throwable {
        Class<?>[] types = withDefaults.getParameterTypes();
        ClassCode owner = codeOf(withDefaults.getDeclaringClass());
        Bytecode frame =
                new Bytecode(
                        owner,
                        owner.code("<init>", MethodType.methodType(void.class, types)),
                        null);
        int wanted = 0;
        for (int i = 0, slot = 1; i < types.length; slot += slots(types[i++])) {
            if (i == parameter) wanted = slot;
            int mask = i == parameters + parameter / Integer.SIZE ? 1 << parameter : 0;
            frame.setLocal(slot, i < parameters ? Bytecode.UNKNOWN : mask);
        }
        for (int op = frame.next(); op != LOAD_THIS; op = frame.next()) step(frame, op);
        return Bytecode.as(types[parameter], frame.local(wanted));
    }

    /** Lombok moves the initializer of a builder's default into a method. */
    private Object initializer(Field field) throws Throwable {
        ClassCode owner = codeOf(field.getDeclaringClass());
        ByteBuffer moved =
                owner.code("$default$" + field.getName(), MethodType.methodType(field.getType()));
        if (moved.hasRemaining()) return run(new Bytecode(owner, moved, null));
        Object value = null;
        for (ByteBuffer each : assignments(owner, "<init>", PUT_FIELD, field)) {
            incomplete = new Draft(field.getDeclaringClass());
            value = run(new Bytecode(owner, each, incomplete));
        }
        return value;
    }

    /**
     * The code before each assignment of the field, from the previous assignment or from super().
     */
    private static List<ByteBuffer> assignments(
            ClassCode owner, String method, int op, Field field) {
        ByteBuffer code = owner.code(method, MethodType.methodType(void.class));
        List<ByteBuffer> found = new ArrayList<>();
        for (int at = 0, start = 0; at + 2 < code.limit(); at++) {
            if (op == PUT_FIELD && start == 0 && code.getChar(at) == ((LOAD_THIS << 8) | SPECIAL)) {
                start = at + 4;
            }
            int index = code.getChar(at + 1);
            if (at < start || code.get(at) != (byte) op || !owner.isOwnField(index)) continue;
            if (owner.name(index).equals(field.getName())) {
                found.add(code.duplicate().limit(at).position(start));
            }
            start = at + 3;
        }
        return found;
    }

    private static int slots(Class<?> type) {
        return type == long.class || type == double.class ? 2 : 1;
    }

    private ClassCode codeOf(Class<?> type) throws IOException {
        if (!classes.containsKey(type)) classes.put(type, new ClassCode(type));
        return classes.get(type);
    }

    /** Returns what is on the stack at a return, or when the code has ended. */
    private Object run(Bytecode frame) throws Throwable {
        if (++depth > DEPTH_MAX) throw new NotConstant("has too many nested calls");
        int op = 0;
        while (frame.code.hasRemaining()) {
            op = frame.next();
            if (op >= FIRST_RETURN && op <= RETURN) break;
            step(frame, op);
        }
        depth--;
        return op == RETURN ? null : frame.pop();
    }

    private void step(Bytecode frame, int op) throws Throwable {
        if (++steps > STEPS_MAX) throw new NotConstant("takes too many steps");
        switch (op) {
            case GET_STATIC -> frame.push(constant(member(frame)));
            case PUT_STATIC -> throw new NotConstant("changes " + member(frame));
            case GET_FIELD -> frame.push(read(member(frame), frame.pop()));
            case PUT_FIELD -> write(member(frame), frame.pop(), frame.pop());
            case VIRTUAL, SPECIAL, STATIC, INTERFACE -> call(frame, op, member(frame));
            case DYNAMIC -> frame.push(dynamic(frame, frame.code.getInt() >>> 16));
            case NEW -> frame.push(new Draft(frame.owner.classAt(frame.code.getChar())));
            case THROW -> throw new NotConstant("throws an exception");
            default -> frame.step(op);
        }
    }

    private static Member member(Bytecode frame) throws ClassNotFoundException {
        return frame.owner.member(frame.code.getChar());
    }

    private static Field field(Member member) throws NoSuchFieldException {
        for (Class<?> type = member.owner(); type != null; type = type.getSuperclass()) {
            for (Field each : type.getDeclaredFields()) {
                if (each.getName().equals(member.name())) return each;
            }
        }
        return member.owner().getField(member.name());
    }

    private static Object get(Field field, Object owner) {
        field.trySetAccessible();
        return Bytecode.widened(field.getType(), Fields.get(field, owner));
    }

    /** A final static field is constant only if its initializer is. */
    private Object constant(Member member) throws Throwable {
        Field field = field(member);
        if (!Modifier.isFinal(field.getModifiers())) {
            throw new NotConstant("reads the variable " + member);
        }
        Object actual = get(field, null);
        if (field.isEnumConstant()
                || isStateless(field.getType())
                || PureLibrary.contains(member)) {
            return actual;
        }
        if (actual instanceof List<?> && member.name().equals("$ENTRIES")) return actual;
        if (!statics.containsKey(field)) statics.put(field, initial(field));
        if (Difference.between(statics.get(field), actual).isPresent()) {
            throw new NotConstant("reads " + member + ", which has changed");
        }
        return statics.get(field);
    }

    /** Such as an object or a companion of Kotlin, whose properties are static fields. */
    private static boolean isStateless(Class<?> type) {
        return KotlinMetadata.of(type) != null
                && Modifier.isFinal(type.getModifiers())
                && Fields.of(type).stored().isEmpty()
                && Fields.of(type).unstored().isEmpty();
    }

    /** Runs only the part of the static initializer that computes this field. */
    private Object initial(Field field) throws Throwable {
        String name = field.getDeclaringClass().getName() + "." + field.getName();
        if (PureLibrary.isOfJdk(field.getDeclaringClass())) throw new NotConstant("reads " + name);
        ClassCode owner = codeOf(field.getDeclaringClass());
        List<ByteBuffer> found = assignments(owner, "<clinit>", PUT_STATIC, field);
        if (found.size() > 1) throw new NotConstant("reads " + name + ", which has several values");
        // The class file itself has the value of a final field that no code assigns.
        return found.isEmpty() ? get(field, null) : run(new Bytecode(owner, found.get(0), null));
    }

    /** Enum constants are the only objects with fields that this evaluation has not created. */
    private Object read(Member member, Object owner) throws Throwable {
        Field field = field(member);
        if (owner instanceof Enum<?> constant && Modifier.isFinal(field.getModifiers())) {
            Field named = constant.getDeclaringClass().getField(constant.name());
            return read(member, initial(named));
        }
        if (owner instanceof Draft draft && draft.fields.containsKey(field)) {
            return draft.fields.get(field);
        }
        if (owner instanceof Draft && owner.equals(incomplete)) {
            throw new NotConstant("uses another field");
        }
        if (owner instanceof Draft) return field.getType().isPrimitive() ? zero(field) : null;
        if (owner instanceof Enum) throw new NotConstant("reads the variable " + member);
        return get(field, owner);
    }

    private static Object zero(Field field) {
        return Bytecode.widened(field.getType(), Bytecode.as(field.getType(), 0));
    }

    private static void write(Member member, Object value, Object owner)
            throws NoSuchFieldException {
        Field field = field(member);
        if (owner instanceof Draft draft) {
            draft.fields.put(field, value);
            return;
        }
        if (owner instanceof Enum || !field.trySetAccessible()) {
            throw new NotConstant("changes " + member);
        }
        Fields.set(field, owner, Bytecode.as(field.getType(), value));
    }

    /** Concatenates strings, or creates a lambda, which is never called. */
    private static Object dynamic(Bytecode frame, int index) throws ClassNotFoundException {
        MethodType signature = frame.owner.signature(index);
        List<Object> arguments = frame.pop(signature.parameterList());
        if (signature.returnType().isInterface()) return new Draft(signature.returnType());
        if (!frame.owner.name(index).equals("makeConcatWithConstants")) {
            throw new NotConstant("calls " + frame.owner.name(index) + " of a record");
        }
        String[] parts = frame.owner.recipe(index).split("\u0001", -1);
        StringBuilder text = new StringBuilder(parts[0]);
        for (int i = 0; i < arguments.size(); i++) {
            Object each = arguments.get(i);
            if (each != null && !(each instanceof Comparable<?> && isOfJdk(each))) {
                throw new NotConstant("turns an object into text");
            }
            text.append(each).append(parts[i + 1]);
        }
        return text.toString();
    }

    private static boolean isOfJdk(Object value) {
        return PureLibrary.isOfJdk(value.getClass());
    }

    private void call(Bytecode frame, int op, Member named) throws Throwable {
        if (op == INTERFACE) frame.code.getChar();
        List<Object> arguments = frame.pop(named.signature().parameterList());
        Object receiver = op == STATIC ? null : frame.pop();
        if (named.name().equals("<init>")) {
            construct(frame, named, (Draft) receiver, arguments);
        } else if (named.name().equals("$jacocoInit")) {
            frame.push(Bytecode.PROBES);
        } else if (named.toString().equals("kotlin.LazyKt.lazy")) {
            frame.push(new Draft(named.signature().returnType()));
        } else {
            boolean virtual = op == VIRTUAL || op == INTERFACE;
            Member target = implementation(virtual ? classOf(receiver) : named.owner(), named);
            Object result =
                    isListed(named, target)
                            ? invoke(frame, named, receiver, arguments)
                            : follow(target, receiver, arguments);
            if (named.signature().returnType() != void.class) frame.push(result);
        }
    }

    private static Class<?> classOf(Object value) {
        return value instanceof Draft draft ? draft.type : value.getClass();
    }

    private static boolean isListed(Member named, Member target) {
        return PureLibrary.isOfLibrary(target.owner())
                && (PureLibrary.contains(named) || PureLibrary.contains(target));
    }

    private static Member implementation(Class<?> from, Member named) throws NoSuchMethodException {
        for (Class<?> type = from; type != null; type = type.getSuperclass()) {
            for (Method each : type.getDeclaredMethods()) {
                MethodType signature =
                        MethodType.methodType(each.getReturnType(), each.getParameterTypes());
                if (each.getName().equals(named.name()) && signature.equals(named.signature())) {
                    return new Member(type, named.name(), signature);
                }
            }
        }
        Method inherited = from.getMethod(named.name(), named.signature().parameterArray());
        return new Member(inherited.getDeclaringClass(), named.name(), named.signature());
    }

    /** Once a constructor has been followed to its end, the real one creates the object. */
    private void construct(Bytecode frame, Member constructor, Draft draft, List<Object> arguments)
            throws Throwable {
        boolean listed = PureLibrary.contains(constructor);
        if (!listed) follow(constructor, draft, arguments);
        // Neither this(...) nor super(...) creates an object, and enums cannot be created.
        if (frame.isThis(draft) || Enum.class.isAssignableFrom(draft.type)) return;
        if (listed) requireHarmless(constructor, null, arguments);
        MethodHandle real = lookup(frame).findConstructor(draft.type, constructor.signature());
        frame.replace(draft, real.asFixedArity().invokeWithArguments(arguments));
    }

    private Object follow(Member method, Object receiver, List<Object> arguments) throws Throwable {
        if (PureLibrary.isOfJdk(method.owner())) throw new NotConstant("calls " + method);
        ClassCode owner = codeOf(method.owner());
        Bytecode frame =
                new Bytecode(owner, owner.code(method.name(), method.signature()), receiver);
        if (!frame.code.hasRemaining()) throw new NotConstant("calls " + method);
        int slot = receiver == null ? 0 : 1;
        for (int i = 0; i < arguments.size(); i++) {
            Class<?> type = method.signature().parameterType(i);
            frame.setLocal(slot, Bytecode.widened(type, arguments.get(i)));
            slot += slots(type);
        }
        return run(frame);
    }

    private static Object invoke(
            Bytecode frame, Member method, Object receiver, List<Object> arguments)
            throws Throwable {
        requireHarmless(method, receiver, arguments);
        MethodHandles.Lookup lookup = lookup(frame);
        MethodHandle target =
                receiver == null
                        ? lookup.findStatic(method.owner(), method.name(), method.signature())
                        : lookup.findVirtual(method.owner(), method.name(), method.signature())
                                .bindTo(receiver);
        Object result = target.asFixedArity().invokeWithArguments(arguments);
        return Bytecode.widened(method.signature().returnType(), result);
    }

    /** A library would call the methods of an interface without their being followed. */
    private static void requireHarmless(Member method, Object receiver, List<Object> arguments) {
        // A persistent hash map or set stays without an order when it grows.
        boolean ordered = !method.name().equals("plus") && PureLibrary.showsOrder(method, receiver);
        for (int i = 0; i < arguments.size(); i++) {
            Object each = arguments.get(i);
            if (each == null) continue;
            ordered |= PureLibrary.showsOrder(method, each);
            if (method.signature().parameterType(i).isInterface()
                    && !PureLibrary.isOfLibrary(each.getClass())) {
                throw new NotConstant("passes code of the application to " + method);
            }
        }
        if (ordered) throw new NotConstant("depends on the order of a set or map");
    }

    private static MethodHandles.Lookup lookup(Bytecode frame) throws IllegalAccessException {
        return MethodHandles.privateLookupIn(frame.owner.type(), MethodHandles.lookup());
    }
}
