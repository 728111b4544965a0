package io.ringfence.api.internal.values;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Evaluates the default of a Kotlin constructor's parameter from its bytecode. Calling the
 * constructor would need values for the other parameters, which its {@code init} blocks may reject.
 * The numbers are those of the Java Virtual Machine Specification, §4.4 and §6.5.
 */
final class ConstantDefault {
    /** Methods and fields that may give the same result twice, and another on the next node. */
    private static final Pattern VARYING =
            Pattern.compile(
                    "now|today.*|current.*|nanoTime|next[A-Z].*|random.*"
                            + "|getenv|getProperty|systemDefault|getDefault");

    private final Class<?> owner;
    private final List<Object> stack = new ArrayList<>();
    private final Map<Integer, Object> locals = new HashMap<>();
    private Object[] pool;
    private ByteBuffer code;
    private Object stored;

    private ConstantDefault(Class<?> owner) {
        this.owner = owner;
    }

    /**
     * The value as the one element of a list. Empty if it has a branch, uses another parameter, or
     * differs between calls.
     *
     * @param position among the parameters that have a default
     */
    static Optional<List<Object>> of(Constructor<?> withDefaults, int position, Class<?> type) {
        try {
            Object one =
                    new ConstantDefault(withDefaults.getDeclaringClass())
                            .evaluate(withDefaults, position);
            Object other =
                    new ConstantDefault(withDefaults.getDeclaringClass())
                            .evaluate(withDefaults, position);
            if (Difference.between(one, other).isPresent()) return Optional.empty();
            return Optional.of(Collections.singletonList(as(type, one)));
        } catch (VirtualMachineError e) {
            throw e;
        } catch (Throwable e) {
            // Callers refuse a default that they need and cannot get.
            return Optional.empty();
        }
    }

    /** Each default is compiled as {@code if ((mask & bit) != 0) parameter = expression}. */
    private Object evaluate(Constructor<?> withDefaults, int position) throws Throwable {
        load(
                MethodType.methodType(void.class, withDefaults.getParameterTypes())
                        .descriptorString());
        int end = 0;
        for (int i = 0; i <= position; i++) {
            int test = end;
            while (code.getShort(test) != 0x7e99) test++; // iand, ifeq
            end = test + 1 + code.getShort(test + 2);
            code.position(test + 4);
        }
        while (code.position() < end) step(next());
        return stored;
    }

    /** Constants, local variables, arrays, and then fields and calls. */
    private void step(int op) throws Throwable {
        if (op == 1) stack.add(null);
        else if (op >= 2 && op <= 8) stack.add(op - 3);
        else if (op == 9 || op == 10) stack.add(op - 9L);
        else if (op >= 11 && op <= 13) stack.add(op - 11f);
        else if (op == 14 || op == 15) stack.add(op - 14d);
        else if (op == 16) stack.add((int) code.get());
        else if (op == 17) stack.add((int) code.getShort());
        else if (op >= 18 && op <= 20) stack.add(constant(op == 18 ? next() : code.getChar()));
        else if (op >= 21 && op <= 45) stack.add(local(op <= 25 ? next() : (op - 26) % 4));
        else if (op >= 54 && op <= 78) store(op <= 58 ? next() : (op - 59) % 4);
        else if (op == 83) setElement(pop(), (int) pop(), pop());
        else if (op == 87) pop();
        else if (op == 89) stack.add(stack.get(stack.size() - 1));
        else if (op == 178 || (op >= 182 && op <= 185)) call(op, (int[]) pool[code.getChar()]);
        else if (op == 187) code.position(code.position() + 3); // new, dup: <init> pushes it
        else if (op == 189) stack.add(Array.newInstance(type(code.getChar()), (int) pop()));
        else if (op == 192) code.getChar(); // checkcast
        else if (op != 0) throw new IllegalArgumentException("not constant: instruction " + op);
    }

    private int next() {
        return Byte.toUnsignedInt(code.get());
    }

    private Object pop() {
        return stack.remove(stack.size() - 1);
    }

    private Object local(int slot) {
        if (locals.containsKey(slot)) return locals.get(slot);
        throw new IllegalArgumentException("not constant: another parameter");
    }

    private void store(int slot) {
        stored = pop();
        locals.put(slot, stored);
    }

    private static void setElement(Object element, int index, Object array) {
        Array.set(array, index, element);
    }

    private void call(int op, int[] member) throws Throwable {
        if (op == 185) code.getChar();
        Class<?> type = type(member[0]);
        int[] nameAndType = (int[]) pool[member[1]];
        String name = (String) pool[nameAndType[0]];
        if (VARYING.matcher(name).matches()) {
            throw new IllegalArgumentException("not constant: " + name);
        }
        MethodType signature =
                MethodType.fromMethodDescriptorString(
                        (op == 178 ? "()" : "") + pool[nameAndType[1]], owner.getClassLoader());
        MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(owner, MethodHandles.lookup());
        MethodHandle target =
                switch (op) {
                    case 178 -> lookup.findStaticGetter(type, name, signature.returnType());
                    case 183 -> lookup.findConstructor(type, signature);
                    case 184 -> lookup.findStatic(type, name, signature);
                    default -> lookup.findVirtual(type, name, signature);
                };
        Object[] arguments = new Object[target.type().parameterCount()];
        for (int i = arguments.length - 1; i >= 0; i--) {
            arguments[i] = as(target.type().parameterType(i), pop());
        }
        Object result = target.asFixedArity().invokeWithArguments(arguments);
        if (target.type().returnType() != void.class) stack.add(result);
    }

    /** The JVM computes the small primitive types as {@code int}. */
    private static Object as(Class<?> type, Object value) {
        if (!(value instanceof Integer number)) return value;
        if (type == boolean.class) return number != 0;
        if (type == char.class) return (char) number.intValue();
        if (type == byte.class) return number.byteValue();
        if (type == short.class) return number.shortValue();
        return value;
    }

    private Object constant(int index) {
        return pool[index] instanceof int[] text ? pool[text[0]] : pool[index];
    }

    private Class<?> type(int index) throws ClassNotFoundException {
        return Class.forName(
                ((String) constant(index)).replace('/', '.'), false, owner.getClassLoader());
    }

    /** Reads the constant pool, and the code of the constructor with that descriptor. */
    private void load(String descriptor) throws IOException {
        String file = "/" + owner.getName().replace('.', '/') + ".class";
        try (InputStream bytes = owner.getResourceAsStream(file)) {
            DataInputStream in = new DataInputStream(bytes);
            in.skipNBytes(8);
            pool = new Object[in.readChar()];
            for (int i = 1; i < pool.length; i++) {
                pool[i] = readConstant(in);
                if (pool[i] instanceof Long || pool[i] instanceof Double) i++;
            }
            in.skipNBytes(6);
            in.skipNBytes(2L * in.readChar());
            readMembers(in, descriptor); // fields
            readMembers(in, descriptor); // methods
        }
    }

    private static Object readConstant(DataInputStream in) throws IOException {
        return switch (in.readByte()) {
            case 1 -> in.readUTF();
            case 3 -> in.readInt();
            case 4 -> in.readFloat();
            case 5 -> in.readLong();
            case 6 -> in.readDouble();
            case 7, 8, 16, 19, 20 -> new int[] {in.readChar()};
            case 15 -> new int[] {in.readByte(), in.readChar()};
            default -> new int[] {in.readChar(), in.readChar()};
        };
    }

    private void readMembers(DataInputStream in, String descriptor) throws IOException {
        for (int members = in.readChar(); members > 0; members--) {
            in.skipNBytes(2);
            String member = pool[in.readChar()] + "" + pool[in.readChar()];
            for (int attributes = in.readChar(); attributes > 0; attributes--) {
                boolean wanted =
                        pool[in.readChar()].equals("Code") && member.equals("<init>" + descriptor);
                byte[] content = in.readNBytes(in.readInt());
                if (wanted) code = ByteBuffer.wrap(content).position(8).slice();
            }
        }
    }
}
