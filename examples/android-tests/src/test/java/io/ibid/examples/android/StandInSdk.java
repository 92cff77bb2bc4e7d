package io.ibid.examples.android;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.codehaus.mojo.animal_sniffer.SignatureChecker;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * A folder that the Android Gradle plugin accepts as an Android SDK, which no package registry has. The plugin brings R8, AAPT2 and the
 * signer itself, and reads only {@code android.jar} here.
 *
 * <p>That jar gets the framework's classes and resources from Robolectric's build of Android, and from JDK 17 the classes that Android has
 * too. So R8 reports a missing class as it would with Google's SDK. Missing methods are the subject of the module {@code backport}.
 */
final class StandInSdk {
    static final String ANDROID_JAR = "platforms/android-37.0/android.jar";

    private static final Pattern FRAMEWORK = Pattern.compile("(android|dalvik)/.*");

    /** Anonymous and generated classes, which are most of the framework. */
    private static final Pattern HIDDEN = Pattern.compile("\\$[\\d$]|\\$Stub|\\$Default$|Proto|/V\\d_\\d/|/internal/");

    private static final Pattern JAVA_SINCE_API_26 =
            Pattern.compile("java/lang/(Record|ClassValue)|java/util/concurrent/Flow.*");

    private static final Pattern CLASS_IN_DESCRIPTOR = Pattern.compile("L([^;]+);");

    /** The plugin checks that these exist, and runs none of them. */
    private static final String BUILD_TOOLS =
            "aapt aapt2 aidl dexdump split-select zipalign llvm-rs-cc bcc_compat lld core-lambda-stubs.jar";

    private StandInSdk() {}

    static void create(Path sdk, Path framework, Path jdk17) throws IOException {
        Path tools = Files.createDirectories(sdk.resolve("build-tools/36.0.0"));
        for (String tool : BUILD_TOOLS.split(" ")) {
            new ZipOutputStream(Files.newOutputStream(tools.resolve(tool))).close();
        }
        describe(tools, "build-tools;36.0.0", 36, "generic:genericDetailsType", "");
        Path platformTools = Files.createDirectories(sdk.resolve("platform-tools"));
        describe(platformTools, "platform-tools", 36, "generic:genericDetailsType", "");
        Path platform = Files.createDirectories(sdk.resolve(ANDROID_JAR).getParent());
        // Only javac would read it, and the example has no Java source.
        new ZipOutputStream(Files.newOutputStream(platform.resolve("core-for-system-modules.jar"))).close();
        String level = "<api-level>37.0</api-level><base-extension>true</base-extension><layoutlib api='15'/>";
        describe(platform, "platforms;android-37.0", 1, "sdk:platformDetailsType", level);

        try (FileSystem android = FileSystems.newFileSystem(framework);
                FileSystem jdk = FileSystems.newFileSystem(URI.create("jrt:/"), Map.of("java.home", jdk17.toString()));
                InputStream signatures = StandInSdk.class.getResourceAsStream("/gummy-bears-api-26.signature");
                var jar = new ZipOutputStream(
                        new BufferedOutputStream(Files.newOutputStream(sdk.resolve(ANDROID_JAR))))) {
            Files.copy(android.getPath("build.prop"), platform.resolve("build.prop"));
            jar.setLevel(Deflater.NO_COMPRESSION);
            for (String resource : List.of("AndroidManifest.xml", "resources.arsc")) {
                jar.putNextEntry(new ZipEntry(resource));
                Files.copy(android.getPath(resource), jar);
            }
            Map<String, Path> classes = classesIn(android.getPath("/"));
            for (String module : List.of("java.base", "java.logging", "java.sql", "java.xml")) {
                classes.putAll(classesIn(jdk.getPath("/modules", module)));
            }
            Queue<String> wanted =
                    new ArrayDeque<>(SignatureChecker.loadClasses(signatures).keySet());
            classes.keySet().stream().filter(StandInSdk::isInNewestApi).forEach(wanted::add);
            writeStubs(wanted, classes, jar);
        }
    }

    private static boolean isInNewestApi(String name) {
        return FRAMEWORK.matcher(name).matches()
                ? !HIDDEN.matcher(name).find()
                : JAVA_SINCE_API_26.matcher(name).matches();
    }

    private static Map<String, Path> classesIn(Path root) throws IOException {
        Map<String, Path> classes = new HashMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            files.filter(file -> file.toString().endsWith(".class"))
                    .forEach(
                            file -> classes.put(root.relativize(file).toString().replace(".class", ""), file));
        }
        return classes;
    }

    /** Writes the wanted classes and their supertypes. */
    private static void writeStubs(Queue<String> wanted, Map<String, Path> files, ZipOutputStream jar)
            throws IOException {
        Map<String, ClassReader> chosen = new TreeMap<>();
        for (String name = wanted.poll(); name != null; name = wanted.poll()) {
            if (files.containsKey(name) && !chosen.containsKey(name)) {
                ClassReader type = new ClassReader(Files.readAllBytes(files.get(name)));
                Stream.ofNullable(type.getSuperName()).forEach(wanted::add);
                Collections.addAll(wanted, type.getInterfaces());
                chosen.put(name, type);
            }
        }
        for (ClassReader type : chosen.values()) {
            jar.putNextEntry(new ZipEntry(type.getClassName() + ".class"));
            jar.write(stub(type, chosen.keySet()));
        }
    }

    private static boolean isUsable(int access, String descriptor, Set<String> classes) {
        return (access & (Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED)) != 0
                && CLASS_IN_DESCRIPTOR.matcher(descriptor).results().allMatch(name -> classes.contains(name.group(1)));
    }

    private static byte[] stub(ClassReader reader, Set<String> classes) {
        ClassNode type = new ClassNode();
        reader.accept(type, ClassReader.SKIP_CODE);
        type.version = Opcodes.V17;
        type.fields.removeIf(field -> !isUsable(field.access, field.desc, classes));
        type.methods.removeIf(method -> !isUsable(method.access, method.desc, classes));
        for (MethodNode method : type.methods) {
            if ((method.access & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_NATIVE)) == 0) {
                method.visitInsn(Opcodes.ACONST_NULL);
                method.visitInsn(Opcodes.ATHROW);
            }
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.accept(writer);
        return writer.toByteArray();
    }

    private static void describe(Path folder, String name, int revision, String type, String details)
            throws IOException {
        Files.writeString(folder.resolve("source.properties"), "Pkg.Revision=" + revision + ".0.0\n");
        Files.writeString(folder.resolve("package.xml"), """
            <common:repository xmlns:common="http://schemas.android.com/repository/android/common/02"
                xmlns:generic="http://schemas.android.com/repository/android/generic/02"
                xmlns:sdk="http://schemas.android.com/sdk/android/repo/repository2/03"
                xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">
              <localPackage path="%s">
                <type-details xsi:type="%s">%s</type-details>
                <revision><major>%d</major><minor>0</minor><micro>0</micro></revision>
                <display-name>Stand-in</display-name>
              </localPackage>
            </common:repository>
            """.formatted(name, type, details, revision));
    }
}
