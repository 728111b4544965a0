package io.ringfence.api.internal.values;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.LambdaMetafactory;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** The constants and bytecode in a class file (Java Virtual Machine Specification, §4). */
final class ClassCode {
    /** An entry of the constant pool that refers to others. */
    private record Link(int tag, int first, int second) {}

    /** A field or method as an instruction names it. A field's signature is that of its getter. */
    record Member(Class<?> owner, String name, MethodType signature) {
        @Override
        public String toString() {
            return name.equals("<init>")
                    ? "the constructor of " + owner.getName()
                    : owner.getName() + "." + name;
        }
    }

    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int DYNAMIC = 17;

    private final Class<?> type;
    private final Object[] pool;

    /** The attributes of the class and of its members, each after the name of its owner. */
    private final Map<String, byte[]> attributes = new HashMap<>();

    ClassCode(Class<?> type) throws IOException {
        this.type = type;
        String file = "/" + type.getName().replace('.', '/') + ".class";
        try (InputStream bytes = type.getResourceAsStream(file)) {
            if (bytes == null) throw new IOException("cannot find " + file);
            DataInputStream in = new DataInputStream(bytes);
            in.skipNBytes(8);
            pool = new Object[in.readChar()];
            for (int i = 1; i < pool.length; i++) {
                pool[i] = readConstant(in);
                if (pool[i] instanceof Long || pool[i] instanceof Double) i++;
            }
            in.skipNBytes(6);
            in.skipNBytes(2L * in.readChar());
            readMembers(in); // fields
            readMembers(in); // methods
            readAttributes(in, "");
        }
    }

    private static Object readConstant(DataInputStream in) throws IOException {
        int tag = in.readByte();
        return switch (tag) {
            case 1 -> in.readUTF();
            case 3 -> in.readInt();
            case 4 -> in.readFloat();
            case 5 -> in.readLong();
            case 6 -> in.readDouble();
            case 7, 8, 16, 19, 20 -> new Link(tag, in.readChar(), 0);
            case 15 -> new Link(tag, in.readByte(), in.readChar());
            default -> new Link(tag, in.readChar(), in.readChar());
        };
    }

    private void readMembers(DataInputStream in) throws IOException {
        for (int members = in.readChar(); members > 0; members--) {
            in.skipNBytes(2);
            readAttributes(in, pool[in.readChar()] + "" + pool[in.readChar()]);
        }
    }

    private void readAttributes(DataInputStream in, String owner) throws IOException {
        for (int count = in.readChar(); count > 0; count--) {
            attributes.put(owner + pool[in.readChar()], in.readNBytes(in.readInt()));
        }
    }

    Class<?> type() {
        return type;
    }

    /** Empty if the class has no such method, or the method is native. */
    ByteBuffer code(String name, MethodType signature) {
        byte[] content = attributes.get(name + signature.descriptorString() + "Code");
        if (content == null) return ByteBuffer.allocate(0);
        return ByteBuffer.wrap(content).slice(8, ByteBuffer.wrap(content).getInt(4));
    }

    /** A number, a text or a class. Null for a constant that a method computes. */
    Object constant(int index) throws ClassNotFoundException {
        if (!(pool[index] instanceof Link link)) return pool[index];
        if (link.tag() == CLASS) return classAt(index);
        return link.tag() == DYNAMIC ? null : ((String) pool[link.first()]).intern();
    }

    Class<?> classAt(int index) throws ClassNotFoundException {
        String name = (String) pool[link(index).first()];
        return Class.forName(name.replace('/', '.'), false, type.getClassLoader());
    }

    /** Whether the pool has one of this class's own fields there. Accepts any number. */
    boolean isOwnField(int index) {
        return index < pool.length
                && pool[index] instanceof Link link
                && link.tag() == FIELD
                && pool[link(link.first()).first()].equals(type.getName().replace('.', '/'));
    }

    Member member(int index) throws ClassNotFoundException {
        return new Member(classAt(link(index).first()), name(index), signature(index));
    }

    /** Of a member, or of something dynamic. */
    String name(int index) {
        return (String) pool[link(link(index).second()).first()];
    }

    MethodType signature(int index) {
        String descriptor = (String) pool[link(link(index).second()).second()];
        return MethodType.fromMethodDescriptorString(
                descriptor.startsWith("(") ? descriptor : "()" + descriptor, type.getClassLoader());
    }

    /** The text of a string concatenation, in which the character 1 stands for each argument. */
    String recipe(int index) throws ClassNotFoundException {
        ByteBuffer methods = ByteBuffer.wrap(attributes.get("BootstrapMethods"));
        return (String) constant(methods.getChar(bootstrap(methods, index) + 4));
    }

    /** The method behind a lambda or a method reference; null for anything else dynamic. */
    Member lambda(int index) throws ClassNotFoundException {
        ByteBuffer methods = ByteBuffer.wrap(attributes.get("BootstrapMethods"));
        int at = bootstrap(methods, index);
        Member factory = member(link(methods.getChar(at)).second());
        if (factory.owner() != LambdaMetafactory.class) return null;
        return member(link(methods.getChar(at + 6)).second());
    }

    private int bootstrap(ByteBuffer methods, int index) {
        int at = 2;
        for (int i = 0; i < link(index).first(); i++) at += 4 + 2 * methods.getChar(at + 2);
        return at;
    }

    private Link link(int index) {
        return (Link) pool[index];
    }
}
