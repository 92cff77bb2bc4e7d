package io.ibid.backport;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;

/**
 * The constants of a class file, which are two thirds of its bytes. They compress better in a jar if they are sorted.
 */
final class ConstantPool {
    private static final int UTF8 = 1;
    private static final int INTEGER = 3;
    private static final int FLOAT = 4;
    private static final int CLASS = 7;
    private static final int STRING = 8;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;
    private static final int NAME_AND_TYPE = 12;

    private record NameAndType(String name, String descriptor) {}

    private record Member(String owner, NameAndType nameAndType) {}

    private final byte[] bytes;
    private final ClassReader reader;
    private final char[] buffer;

    ConstantPool(byte[] classFile) {
        bytes = classFile;
        reader = new ClassReader(classFile);
        buffer = new char[reader.getMaxStringLength()];
    }

    /** Returns the offset in the class file at which the last of the pool's UTF-8 entries ends. */
    int endOfText() {
        int last = reader.getItem(indexesOf(UTF8).getLast());
        return last + Short.BYTES + reader.readUnsignedShort(last);
    }

    /** Returns the offset in the class file at which the pool ends. */
    int end() {
        return reader.header;
    }

    /** Returns the same class with its constants grouped by kind, and sorted. ASM numbers them as they are added. */
    byte[] sortedClass() {
        ClassWriter writer = new ClassWriter(0);
        // Literals come first, because the instruction that loads one is shorter for an index below 256.
        for (int tag : List.of(INTEGER, FLOAT, STRING)) {
            indexesOf(tag).forEach(index -> writer.newConst(reader.readConst(index, buffer)));
        }
        indexesOf(UTF8).stream()
                .map(this::utf8)
                .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
                .forEach(writer::newUTF8);
        indexesOf(CLASS).stream()
                .map(index -> reader.readUTF8(reader.getItem(index), buffer))
                .sorted(Comparator.comparingInt(writer::newUTF8))
                .forEach(writer::newClass);
        Comparator<NameAndType> byName = Comparator.<NameAndType>comparingInt(each -> writer.newUTF8(each.name()))
                .thenComparingInt(each -> writer.newUTF8(each.descriptor()));
        indexesOf(NAME_AND_TYPE).stream()
                .map(this::nameAndType)
                .sorted(byName)
                .forEach(each -> writer.newNameType(each.name(), each.descriptor()));
        for (int tag : List.of(FIELD, METHOD, INTERFACE_METHOD)) {
            indexesOf(tag).stream()
                    .map(this::member)
                    .sorted(Comparator.<Member>comparingInt(member -> writer.newClass(member.owner()))
                            .thenComparing(Member::nameAndType, byName))
                    .forEach(member -> add(writer, tag, member.owner(), member.nameAndType()));
        }
        reader.accept(writer, 0);
        return writer.toByteArray();
    }

    private static void add(ClassWriter writer, int tag, String owner, NameAndType member) {
        if (tag == FIELD) {
            writer.newField(owner, member.name(), member.descriptor());
        } else {
            writer.newMethod(owner, member.name(), member.descriptor(), tag == INTERFACE_METHOD);
        }
    }

    /** The index after a long or a double has no entry. */
    private List<Integer> indexesOf(int tag) {
        return IntStream.range(1, reader.getItemCount())
                .filter(index -> reader.getItem(index) > 0 && bytes[reader.getItem(index) - 1] == tag)
                .boxed()
                .toList();
    }

    private String utf8(int index) {
        try {
            return new DataInputStream(new ByteArrayInputStream(bytes, reader.getItem(index), bytes.length)).readUTF();
        } catch (IOException e) {
            throw new UncheckedIOException(reader.getClassName() + " has a malformed constant at " + index, e);
        }
    }

    private NameAndType nameAndType(int index) {
        int offset = reader.getItem(index);
        return new NameAndType(reader.readUTF8(offset, buffer), reader.readUTF8(offset + Short.BYTES, buffer));
    }

    private Member member(int index) {
        int offset = reader.getItem(index);
        return new Member(
                reader.readClass(offset, buffer), nameAndType(reader.readUnsignedShort(offset + Short.BYTES)));
    }
}
