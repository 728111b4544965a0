package io.ringfence.api.internal.values;

import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs one method's instructions that only compute, and leaves fields and calls to {@link
 * ConstantDefault}. The numbers are those of the Java Virtual Machine Specification, §6.5.
 */
final class Bytecode {
    /** The value of a parameter that the method must not use. */
    static final Object UNKNOWN = new Object();

    /** Stands for the array in which JaCoCo notes the code that has run. */
    static final Object PROBES = new Object();

    private static final List<Class<?>> NUMBERS =
            List.of(int.class, long.class, float.class, double.class);

    private static final List<Class<?>> ARRAYS =
            List.of(
                    boolean.class,
                    char.class,
                    float.class,
                    double.class,
                    byte.class,
                    short.class,
                    int.class,
                    long.class);

    final ClassCode owner;
    final ByteBuffer code;
    private final Object self;
    private final List<Object> stack = new ArrayList<>();
    private final Map<Integer, Object> locals = new HashMap<>();

    /**
     * @param self null in static code
     */
    Bytecode(ClassCode owner, ByteBuffer code, Object self) {
        this.self = self;
        if (self != null) locals.put(0, self);
        this.owner = owner;
        this.code = code;
    }

    int next() {
        return Byte.toUnsignedInt(code.get());
    }

    /** The JVM computes the small primitive types as {@code int}. */
    static Object widened(Class<?> type, Object value) {
        if (type == boolean.class) return (boolean) value ? 1 : 0;
        if (type == char.class) return (int) (char) value;
        return type == byte.class || type == short.class ? ((Number) value).intValue() : value;
    }

    /** The inverse of {@link #widened}, which also converts between numbers. */
    static Object as(Class<?> type, Object value) {
        if (!type.isPrimitive()) return value;
        Number number = (Number) value;
        if (type == boolean.class) return number.intValue() != 0;
        if (type == char.class) return (char) number.intValue();
        if (type == byte.class) return number.byteValue();
        if (type == short.class) return number.shortValue();
        if (type == int.class) return number.intValue();
        if (type == long.class) return number.longValue();
        if (type == float.class) return number.floatValue();
        return number.doubleValue();
    }

    void push(Object value) {
        stack.add(value);
    }

    Object pop() {
        return stack.remove(stack.size() - 1);
    }

    /** The arguments of a call, with those types. */
    List<Object> pop(List<Class<?>> types) {
        List<Object> arguments = new ArrayList<>();
        for (int i = types.size() - 1; i >= 0; i--) arguments.add(0, as(types.get(i), pop()));
        return arguments;
    }

    void setLocal(int slot, Object value) {
        locals.put(slot, value);
    }

    /** A part of a static initializer starts after the instruction that stores JaCoCo's array. */
    Object local(int slot) {
        Object value = locals.getOrDefault(slot, PROBES);
        if (UNKNOWN.equals(value)) throw new NotConstant("uses another parameter");
        return value;
    }

    boolean isThis(Object object) {
        return object.equals(self);
    }

    /** Gives a new object the place of what stood for it while its constructor ran. */
    void replace(Object before, Object after) {
        stack.replaceAll(each -> before.equals(each) ? after : each);
        locals.replaceAll((slot, each) -> before.equals(each) ? after : each);
    }

    void step(int op) throws ClassNotFoundException {
        if (op <= 20) constant(op); // nop to ldc2_w
        else if (op <= 45) push(local(op <= 25 ? next() : (op - 26) % 4)); // iload to aload_3
        else if (op <= 53) element((int) pop(), pop()); // iaload to saload
        else if (op <= 78) setLocal(op <= 58 ? next() : (op - 59) % 4, pop()); // istore to astore_3
        else if (op <= 86) setElement(pop(), (int) pop(), pop()); // iastore to sastore
        else if (op <= 95) rearrange(op); // pop to swap
        else if (op <= 152) calculate(op); // iadd to dcmpg
        else if (op <= 167 || op == 198 || op == 199) branch(op); // ifeq to goto, ifnull, ifnonnull
        else if (op == 188) push(Array.newInstance(ARRAYS.get(next() - 4), (int) pop()));
        else if (op == 189) push(Array.newInstance(owner.classAt(code.getChar()), (int) pop()));
        else if (op == 190) push(Array.getLength(pop())); // arraylength
        else if (op == 192) code.getChar(); // checkcast
        else if (op == 193) push(owner.classAt(code.getChar()).isInstance(pop()) ? 1 : 0);
        else throw unsupported(op);
    }

    private static NotConstant unsupported(int op) {
        return new NotConstant("needs the JVM's instruction " + op + ", which is not evaluated");
    }

    private void constant(int op) throws ClassNotFoundException {
        if (op == 0) return; // nop
        if (op == 1) push(null); // aconst_null
        else if (op <= 8) push(op - 3); // iconst_m1 to iconst_5
        else if (op <= 10) push(op - 9L); // lconst
        else if (op <= 13) push(op - 11f); // fconst
        else if (op <= 15) push(op - 14d); // dconst
        else if (op == 16) push((int) code.get()); // bipush
        else if (op == 17) push((int) code.getShort()); // sipush
        else {
            int index = op == 18 ? next() : code.getChar(); // ldc, or ldc_w and ldc2_w
            Object value = owner.constant(index);
            if (value == null && !owner.name(index).startsWith("$jacoco")) throw unsupported(op);
            push(value == null ? PROBES : value);
        }
    }

    private void element(int index, Object array) {
        push(widened(array.getClass().getComponentType(), Array.get(array, index)));
    }

    private static void setElement(Object value, int index, Object array) {
        if (PROBES.equals(array)) return;
        Array.set(array, index, as(array.getClass().getComponentType(), value));
    }

    /** A long or a double is one element of this stack, and two of the JVM's. */
    private void rearrange(int op) {
        Object top = pop();
        boolean wide = top instanceof Long || top instanceof Double;
        if (op == 87 || (op == 88 && wide)) return; // pop, pop2
        if (op == 95 || op == 90) stack.add(stack.size() - 1, top); // swap, dup_x1
        else if (op == 89 || (op == 92 && wide)) push(top); // dup, dup2
        else throw unsupported(op);
        if (op != 95) push(top);
    }

    private void calculate(int op) {
        if (op == 132) { // iinc
            int slot = next();
            setLocal(slot, (int) local(slot) + code.get());
            return;
        }
        Number last = (Number) pop();
        if (op >= 148) { // lcmp to dcmpg
            push(compare(op, (Number) pop(), last));
        } else if (op >= 133) { // i2l to i2s
            Class<?> to = convertedType(op - 133);
            push(widened(to, as(to, last)));
        } else {
            Class<?> type = NUMBERS.get(op % (op >= 120 ? 2 : 4));
            Number first = op >= 116 && op <= 119 ? last : (Number) pop(); // ineg to dneg
            if (type == int.class || type == long.class) {
                push(as(type, whole(op, first.longValue(), last.longValue())));
            } else {
                push(as(type, fractional(op, first.doubleValue(), last.doubleValue())));
            }
        }
    }

    /** Each number is converted to the three others, and then an int to the small types. */
    private static Class<?> convertedType(int n) {
        if (n >= 12) return List.of(byte.class, char.class, short.class).get(n - 12);
        return NUMBERS.get(n % 3 < n / 3 ? n % 3 : n % 3 + 1);
    }

    private static long whole(int op, long a, long b) {
        return switch (op) {
            case 96, 97 -> a + b;
            case 100, 101 -> a - b;
            case 104, 105 -> a * b;
            case 108, 109 -> a / b;
            case 112, 113 -> a % b;
            case 116, 117 -> -a;
            case 120 -> a << (b & 31); // ishl
            case 121 -> a << b; // lshl
            case 122 -> a >> (b & 31); // ishr
            case 123 -> a >> b; // lshr
            case 124 -> (a & 0xffffffffL) >>> (b & 31); // iushr
            case 125 -> a >>> b; // lushr
            case 126, 127 -> a & b;
            case 128, 129 -> a | b;
            default -> a ^ b;
        };
    }

    private static double fractional(int op, double a, double b) {
        return switch (op) {
            case 98, 99 -> a + b;
            case 102, 103 -> a - b;
            case 106, 107 -> a * b;
            case 110, 111 -> a / b;
            case 114, 115 -> a % b;
            default -> -a;
        };
    }

    private static int compare(int op, Number a, Number b) {
        if (op == 148) return Long.compare(a.longValue(), b.longValue()); // lcmp
        if (a.doubleValue() == b.doubleValue()) return 0;
        if (op % 2 == 0) return a.doubleValue() < b.doubleValue() ? -1 : 1; // fcmpg, dcmpg
        return a.doubleValue() > b.doubleValue() ? 1 : -1;
    }

    private void branch(int op) {
        int target = code.position() - 1 + code.getShort();
        if (op == 167 || isTaken(op)) code.position(target); // goto
    }

    @SuppressWarnings("ReferenceEquality") // that is what these instructions test
    private boolean isTaken(int op) {
        if (op >= 198) return (pop() == null) == (op == 198); // ifnull, ifnonnull
        if (op >= 165) { // if_acmpeq, if_acmpne
            Object top = pop();
            return (pop() == top) == (op == 165);
        }
        int second = op >= 159 ? (int) pop() : 0; // if_icmpeq to if_icmple, or ifeq to ifle
        int first = (int) pop();
        return switch ((op - 153) % 6) {
            case 0 -> first == second;
            case 1 -> first != second;
            case 2 -> first < second;
            case 3 -> first >= second;
            case 4 -> first > second;
            default -> first <= second;
        };
    }
}
