package io.ringfence.api.internal.values;

import java.nio.ByteBuffer;

/** The numbers and lengths of instructions (Java Virtual Machine Specification, §6.5). */
final class Opcodes {
    static final int LOAD_THIS = 42;
    static final int FIRST_RETURN = 172;
    static final int RETURN = 177;
    static final int GET_STATIC = 178;
    static final int PUT_STATIC = 179;
    static final int GET_FIELD = 180;
    static final int PUT_FIELD = 181;
    static final int VIRTUAL = 182;
    static final int SPECIAL = 183;
    static final int STATIC = 184;
    static final int INTERFACE = 185;
    static final int DYNAMIC = 186;
    static final int NEW = 187;
    static final int THROW = 191;

    private static final int FIRST_LOAD = 21;
    private static final int FIRST_STORE = 54;
    private static final int POP = 87;
    private static final int POP_TWO = 88;
    private static final int INCREMENT = 132;
    private static final int TABLE_SWITCH = 170;
    private static final int LOOKUP_SWITCH = 171;
    private static final int WIDE = 196;

    /** Loads and stores exist for int, long, float, double and references. */
    private static final int TYPES = 5;

    /** The first slots have instructions of their own. */
    private static final int SHORT_SLOTS = 4;

    private Opcodes() {}

    /** In bytes, of the instruction at that offset of a method's code. */
    static int length(ByteBuffer code, int at) {
        int aligned = (at + 4) & ~3;
        return switch (op(code, at)) {
            case 16, 18, 21, 22, 23, 24, 25, 54, 55, 56, 57, 58, 169, 188 -> 2;
            case 17, 19, 20, INCREMENT, NEW, 189, 192, 193, 198, 199 -> 3;
            case 153, 154, 155, 156, 157, 158, 159, 160, 161, 162, 163, 164, 165, 166 -> 3;
            case 167, 168, GET_STATIC, PUT_STATIC, GET_FIELD, PUT_FIELD -> 3;
            case VIRTUAL, SPECIAL, STATIC -> 3;
            case 197 -> 4;
            case INTERFACE, DYNAMIC, 200, 201 -> 5;
            case WIDE -> op(code, at + 1) == INCREMENT ? 6 : 4;
            case TABLE_SWITCH ->
                    aligned - at + 16 + 4 * (code.getInt(aligned + 8) - code.getInt(aligned + 4));
            case LOOKUP_SWITCH -> aligned - at + 8 + 8 * code.getInt(aligned + 4);
            default -> 1;
        };
    }

    /** The variable that the instruction reads; negative if it reads none. */
    static int loadedSlot(ByteBuffer code, int at) {
        return slot(code, at, FIRST_LOAD);
    }

    /** The variable that the instruction sets; negative if it sets none. */
    static int storedSlot(ByteBuffer code, int at) {
        return slot(code, at, FIRST_STORE);
    }

    private static int slot(ByteBuffer code, int at, int first) {
        int index = op(code, at) - first;
        if (index < 0 || index >= TYPES + TYPES * SHORT_SLOTS) return -1;
        return index < TYPES ? op(code, at + 1) : (index - TYPES) % SHORT_SLOTS;
    }

    static boolean isCall(int op) {
        return op >= VIRTUAL && op <= INTERFACE;
    }

    static boolean returnsValue(int op) {
        return op >= FIRST_RETURN && op < RETURN;
    }

    /** Whether it uses up the value of an expression, other than in a variable or a call. */
    static boolean endsStatement(int op) {
        return switch (op) {
            case POP, POP_TWO, PUT_STATIC, PUT_FIELD, THROW, RETURN -> true;
            default -> returnsValue(op);
        };
    }

    private static int op(ByteBuffer code, int at) {
        return Byte.toUnsignedInt(code.get(at));
    }
}
