package io.ringfence.api.internal.values;

import io.ringfence.api.internal.values.ClassCode.Member;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Finds a clock or a random number in the statements by which a constructor sets a field (ADR
 * 0073). Unlike {@link ConstantDefault} it runs nothing, so it needs no values that the constructor
 * accepts. It follows static and final code outside the JDK, and trusts whatever it cannot follow.
 */
public final class VaryingValues {
    private static final Set<String> SOURCES =
            Set.of(
                    "java.lang.System.currentTimeMillis",
                    "java.lang.System.nanoTime",
                    "java.lang.Math.random",
                    "java.util.Calendar.getInstance",
                    "java.util.UUID.randomUUID");

    /** Each call is followed in a scan of its own, and libraries are large. */
    private static final int SCANS_MAX = 500;

    /** Stands for the value that a method returns, or for any field that a constructor sets. */
    private static final String RESULT = "";

    private final Map<Class<?>, ClassCode> classes = new HashMap<>();
    private final Map<Member, Optional<Member>> followed = new HashMap<>();

    private VaryingValues() {}

    /** Such as "calls java.time.Instant.now"; empty if no such call is found. */
    public static Optional<String> assignedTo(Field field, Constructor<?> constructor) {
        MethodType signature = MethodType.methodType(void.class, constructor.getParameterTypes());
        Member method = new Member(constructor.getDeclaringClass(), "<init>", signature);
        return new VaryingValues().scan(method, field.getName()).map(call -> "calls " + call);
    }

    private Optional<Member> scan(Member method, String target) {
        Class<?> owner = method.owner();
        if (owner.isArray() || owner.getName().startsWith("java.")) return Optional.empty();
        try {
            if (!classes.containsKey(owner)) classes.put(owner, new ClassCode(owner));
            return new Scan(classes.get(owner), method, target).run();
        } catch (IOException | ClassNotFoundException | TypeNotPresentException | LinkageError e) {
            // Code that cannot be read, such as that of an optional library, is trusted.
            return Optional.empty();
        }
    }

    /** The source of a method's result, or of a static field's value. */
    private Optional<Member> follow(Member member, Member method, String target) {
        if (!followed.containsKey(member) && followed.size() < SCANS_MAX) {
            followed.put(member, Optional.empty());
            followed.put(member, scan(method, target));
        }
        return followed.getOrDefault(member, Optional.empty());
    }

    private Optional<Member> ofCall(Member call) {
        boolean creates = call.name().equals("<init>");
        // A constructor's arguments may be what it would substitute.
        if (creates && call.signature().parameterCount() > 0) return Optional.empty();
        return isSource(call) ? Optional.of(call) : follow(call, call, RESULT);
    }

    private static boolean isSource(Member call) {
        Class<?> owner = call.owner();
        String name = call.name();
        return SOURCES.contains(owner.getName() + "." + name)
                || (owner.getName().startsWith("java.time.") && name.equals("now"))
                || (owner.getName().equals("java.util.Date") && name.equals("<init>"))
                || (InstantSource.class.isAssignableFrom(owner) && name.matches("instant|millis"))
                || (RandomGenerator.class.isAssignableFrom(owner)
                        && name.matches("next.*|ints|longs|doubles"));
    }

    /** Reads one method from its first instruction to its last, whichever branches would run. */
    private final class Scan {
        private final ClassCode owner;
        private final Member method;
        private final String target;
        private final Map<Integer, Member> locals = new HashMap<>();

        /** The varying call in the current statement; null if it has none. */
        private Member source;

        /** That of the parameter which the last instruction has loaded. */
        private Member ofParameter;

        Scan(ClassCode owner, Member method, String target) {
            this.owner = owner;
            this.method = method;
            this.target = target;
        }

        Optional<Member> run() throws ClassNotFoundException {
            ByteBuffer code = owner.code(method.name(), method.signature());
            for (int at = 0; at < code.limit(); at += Opcodes.length(code, at)) {
                int op = Byte.toUnsignedInt(code.get(at));
                if (source == null && op == Opcodes.PUT_FIELD) source = ofParameter;
                ofParameter = null;
                if (source != null && isTarget(code, at, op)) return Optional.of(source);
                step(code, at, op);
            }
            return Optional.empty();
        }

        private boolean isTarget(ByteBuffer code, int at, int op) {
            if (op != Opcodes.PUT_FIELD && op != Opcodes.PUT_STATIC) {
                return target.equals(RESULT) && Opcodes.returnsValue(op);
            }
            return target.equals(RESULT)
                    ? method.name().equals("<init>")
                    : target.equals(owner.name(code.getChar(at + 1)));
        }

        private void step(ByteBuffer code, int at, int op) throws ClassNotFoundException {
            int loaded = Opcodes.loadedSlot(code, at);
            int stored = Opcodes.storedSlot(code, at);
            if (loaded >= 0) {
                load(loaded);
            } else if (stored >= 0) {
                if (source != null) locals.put(stored, source);
                else if (!isParameter(stored)) locals.remove(stored);
                source = null;
            } else if (op == Opcodes.GET_STATIC) {
                Member field = owner.member(code.getChar(at + 1));
                Member all =
                        new Member(field.owner(), "<clinit>", MethodType.methodType(void.class));
                follow(field, all, field.name()).ifPresent(found -> source = found);
            } else if (op == Opcodes.DYNAMIC) {
                Member body = owner.lambda(code.getChar(at + 1));
                if (body != null) ofCall(body).ifPresent(found -> source = found);
            } else if (Opcodes.isCall(op)) {
                call(owner.member(code.getChar(at + 1)));
            } else if (Opcodes.endsStatement(op)) {
                source = null;
            }
        }

        /** Stored data has the other fields, so what replaces them reaches only their own. */
        private void load(int slot) {
            if (!target.equals(RESULT) && isParameter(slot)) ofParameter = locals.get(slot);
            else source = locals.getOrDefault(slot, source);
        }

        private boolean isParameter(int slot) {
            return slot
                    <= method.signature().parameterList().stream()
                            .mapToInt(type -> type == long.class || type == double.class ? 2 : 1)
                            .sum();
        }

        private void call(Member call) {
            boolean statement =
                    call.signature().returnType() == void.class && !call.name().equals("<init>");
            source = statement ? null : ofCall(call).orElse(source);
        }
    }
}
