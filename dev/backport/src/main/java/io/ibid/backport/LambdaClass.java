package io.ibid.backport;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;

/**
 * Generates the class that stands for the lambdas of one interface in one package. It has no static initializer, which
 * a full heap could fail for good.
 *
 * <pre>{@code
 * final class Lambdas$Runnable implements Runnable {
 *     static Runnable of(Object L0, int site) { return new Lambdas$Runnable(L0, site); }
 *     static Runnable of(int site) { return the one instance of that site; }
 *     public void run() {
 *         switch (site) { case 0 -> Loop.lambda$start$0(); case 1 -> ((Session) L0).close(); }
 *     }
 * }
 * }</pre>
 */
final class LambdaClass {
    static final String PREFIX = "Lambdas$";

    /** Keeps the switch far below the 8,000 bytes beyond which HotSpot compiles no method. */
    private static final int MAX_SITES = 64;

    private static final String SITE = "site";
    private static final String INSTANCES = "instances";

    /** A field for a captured value. Each lambda fills the fields of a type from the first one on. */
    private record Capture(Type type, long number) {
        String name() {
            return type.getDescriptor().substring(0, 1) + number;
        }
    }

    private record Site(List<Capture> captures, Handle target, Type generic) {}

    private final String name;
    private final String functionalInterface;
    private final String method;
    private final Type erased;
    private final List<Site> sites = new ArrayList<>();
    private final Set<Capture> fields = new LinkedHashSet<>();

    LambdaClass(String name, String functionalInterface, String method, Type erased) {
        this.name = name;
        this.functionalInterface = functionalInterface;
        this.method = method;
        this.erased = erased;
    }

    boolean isFull() {
        return sites.size() == MAX_SITES;
    }

    /** Adds a lambda, and returns the code that creates it from the captured values on the stack. */
    InsnList add(Type[] captured, Handle target, Type generic) {
        List<Capture> captures = new ArrayList<>();
        for (Type value : captured) {
            Type type = Invocations.computational(value);
            long earlier =
                    captures.stream().filter(other -> other.type().equals(type)).count();
            captures.add(new Capture(type, earlier));
        }
        InsnList creation = new InsnList();
        creation.add(new IntInsnNode(Opcodes.BIPUSH, sites.size()));
        creation.add(new MethodInsnNode(Opcodes.INVOKESTATIC, name, "of", factoryDescriptor(captures)));
        sites.add(new Site(captures, target, generic));
        fields.addAll(captures);
        return creation;
    }

    ClassNode generate() {
        ClassNode type = new ClassNode();
        int access = Opcodes.ACC_FINAL | Opcodes.ACC_SUPER | Opcodes.ACC_SYNTHETIC;
        type.visit(Opcodes.V17, access, name, null, "java/lang/Object", new String[] {functionalInterface});
        addConstructor(type);
        for (List<Capture> captures :
                sites.stream().map(Site::captures).distinct().toList()) {
            MethodVisitor factory = type.visitMethod(Opcodes.ACC_STATIC, "of", factoryDescriptor(captures), null, null);
            if (captures.isEmpty()) {
                writeLookup(factory);
                addInstances(type);
            } else {
                writeCreation(factory, captures);
                factory.visitInsn(Opcodes.ARETURN);
            }
        }
        writeSwitch(type.visitMethod(Opcodes.ACC_PUBLIC, method, erased.getDescriptor(), null, null));
        return type;
    }

    private String factoryDescriptor(List<Capture> captures) {
        return parametersOf(captures) + "L" + functionalInterface + ";";
    }

    private static String parametersOf(Iterable<Capture> captures) {
        StringBuilder text = new StringBuilder("(");
        captures.forEach(capture -> text.append(capture.type()));
        return text + "I)";
    }

    /** The fields are final, so that a lambda may pass between threads without a lock, as one of the JDK may. */
    private void addConstructor(ClassNode type) {
        MethodVisitor code = type.visitMethod(Opcodes.ACC_PRIVATE, "<init>", parametersOf(fields) + "V", null, null);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitMethodInsn(Opcodes.INVOKESPECIAL, "java/lang/Object", "<init>", "()V", false);
        Map<String, Type> all = new LinkedHashMap<>();
        fields.forEach(field -> all.put(field.name(), field.type()));
        all.put(SITE, Type.INT_TYPE);
        int slot = 1;
        for (Map.Entry<String, Type> field : all.entrySet()) {
            String descriptor = field.getValue().getDescriptor();
            type.visitField(Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL, field.getKey(), descriptor, null, null);
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitVarInsn(field.getValue().getOpcode(Opcodes.ILOAD), slot);
            code.visitFieldInsn(Opcodes.PUTFIELD, name, field.getKey(), descriptor);
            slot += field.getValue().getSize();
        }
        code.visitInsn(Opcodes.RETURN);
    }

    /** Creates an instance from the parameters, and fills the fields of other lambdas with zeros. */
    private void writeCreation(MethodVisitor code, List<Capture> captures) {
        code.visitTypeInsn(Opcodes.NEW, name);
        code.visitInsn(Opcodes.DUP);
        for (Capture field : fields) {
            int index = captures.indexOf(field);
            if (index >= 0) {
                code.visitVarInsn(field.type().getOpcode(Opcodes.ILOAD), slots(captures.subList(0, index)));
            } else {
                code.visitInsn(zero(field.type()));
            }
        }
        code.visitVarInsn(Opcodes.ILOAD, slots(captures));
        code.visitMethodInsn(Opcodes.INVOKESPECIAL, name, "<init>", parametersOf(fields) + "V", false);
    }

    private static int slots(List<Capture> captures) {
        return captures.stream().mapToInt(capture -> capture.type().getSize()).sum();
    }

    private static int zero(Type type) {
        return switch (type.getSort()) {
            case Type.INT -> Opcodes.ICONST_0;
            case Type.LONG -> Opcodes.LCONST_0;
            case Type.FLOAT -> Opcodes.FCONST_0;
            case Type.DOUBLE -> Opcodes.DCONST_0;
            default -> Opcodes.ACONST_NULL;
        };
    }

    /** Writes {@code instances != null && instances[site] != null ? instances[site] : intern(site)}. */
    private void writeLookup(MethodVisitor code) {
        Label absent = new Label();
        accessInstances(code, Opcodes.GETSTATIC);
        code.visitInsn(Opcodes.DUP);
        code.visitJumpInsn(Opcodes.IFNULL, absent);
        code.visitVarInsn(Opcodes.ILOAD, 0);
        code.visitInsn(Opcodes.AALOAD);
        code.visitInsn(Opcodes.DUP);
        code.visitJumpInsn(Opcodes.IFNULL, absent);
        code.visitInsn(Opcodes.ARETURN);
        code.visitLabel(absent);
        code.visitFrame(Opcodes.F_SAME1, 0, null, 1, new Object[] {"java/lang/Object"});
        code.visitInsn(Opcodes.POP);
        code.visitVarInsn(Opcodes.ILOAD, 0);
        code.visitMethodInsn(Opcodes.INVOKESTATIC, name, "intern", factoryDescriptor(List.of()), false);
        code.visitInsn(Opcodes.ARETURN);
    }

    /** Adds the array of the lambdas that capture nothing, and {@code intern}, which creates it and its elements. */
    private void addInstances(ClassNode type) {
        int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC;
        type.visitField(access, INSTANCES, "[L" + name + ";", null, null);
        MethodVisitor code =
                type.visitMethod(access | Opcodes.ACC_SYNCHRONIZED, "intern", factoryDescriptor(List.of()), null, null);
        Label hasArray = new Label();
        accessInstances(code, Opcodes.GETSTATIC);
        code.visitJumpInsn(Opcodes.IFNONNULL, hasArray);
        code.visitIntInsn(Opcodes.BIPUSH, sites.size());
        code.visitTypeInsn(Opcodes.ANEWARRAY, name);
        accessInstances(code, Opcodes.PUTSTATIC);
        visitTarget(code, hasArray);
        Label hasElement = new Label();
        loadInstance(code);
        code.visitJumpInsn(Opcodes.IFNONNULL, hasElement);
        accessInstances(code, Opcodes.GETSTATIC);
        code.visitVarInsn(Opcodes.ILOAD, 0);
        writeCreation(code, List.of());
        code.visitInsn(Opcodes.AASTORE);
        visitTarget(code, hasElement);
        loadInstance(code);
        code.visitInsn(Opcodes.ARETURN);
    }

    private void loadInstance(MethodVisitor code) {
        accessInstances(code, Opcodes.GETSTATIC);
        code.visitVarInsn(Opcodes.ILOAD, 0);
        code.visitInsn(Opcodes.AALOAD);
    }

    private void accessInstances(MethodVisitor code, int opcode) {
        code.visitFieldInsn(opcode, name, INSTANCES, "[L" + name + ";");
    }

    private static void visitTarget(MethodVisitor code, Label label) {
        code.visitLabel(label);
        code.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
    }

    private void writeSwitch(MethodVisitor code) {
        Label[] cases = new Label[sites.size()];
        Arrays.setAll(cases, index -> new Label());
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitFieldInsn(Opcodes.GETFIELD, name, SITE, "I");
        code.visitTableSwitchInsn(0, cases.length - 1, cases[0], cases);
        for (int index = 0; index < cases.length; index++) {
            visitTarget(code, cases[index]);
            writeCall(code, sites.get(index));
        }
    }

    private void writeCall(MethodVisitor code, Site site) {
        List<Type> wanted = Invocations.parameters(site.target());
        Invocations.begin(code, site.target());
        for (Capture capture : site.captures()) {
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitFieldInsn(
                    Opcodes.GETFIELD, name, capture.name(), capture.type().getDescriptor());
            Invocations.convert(code, capture.type(), capture.type(), wanted.removeFirst());
        }
        Type[] arguments = erased.getArgumentTypes();
        int slot = 1;
        for (int index = 0; index < arguments.length; index++) {
            code.visitVarInsn(arguments[index].getOpcode(Opcodes.ILOAD), slot);
            Invocations.convert(code, arguments[index], site.generic().getArgumentTypes()[index], wanted.get(index));
            slot += arguments[index].getSize();
        }
        Invocations.end(code, site.target());
        Type result = Invocations.result(site.target());
        if (!erased.getReturnType().equals(Type.VOID_TYPE)) {
            Invocations.convert(code, result, result, erased.getReturnType());
        } else if (result.getSize() > 0) {
            code.visitInsn(result.getSize() == 1 ? Opcodes.POP : Opcodes.POP2);
        }
        code.visitInsn(erased.getReturnType().getOpcode(Opcodes.IRETURN));
    }
}
