import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Turns the JDK's shared libraries into input for the linker, because a plain JDK has no static ones. So libibid.so is
 * one file, and neither the names nor the symbols of these libraries meet those of a JVM in the same process.
 *
 * <p>Each segment of a library becomes a section in {@code jdk.s}, in which each relocation is an address for the
 * linker to fill in. The code reaches its data by relative addresses, so {@code jdk.ld} keeps the distances between the
 * sections. {@code jdk.libraries} lists the libraries of the system that the JDK needs.
 *
 * <p>Usage: {@code java StaticJdk.java FOLDER LIBRARY...}. The folder gets the output. Its file {@code
 * redirected} has a line for each function that the libraries call with the prefix {@code runtime_}.
 */
final class StaticJdk {
    private static final int ADDRESS_BYTES = 8;

    /** Since 2.38, glibc's headers choose such variants of strtol and scanf, which also read binary numbers. */
    private static final String C23_PREFIX = "__isoc23_";

    /** The functions of the C library that the folder {@code c} replaces. */
    private final Set<String> redirected;

    private final StringBuilder assembly = new StringBuilder(".section .note.GNU-stack, \"\", @progbits\n");
    private final StringBuilder script = new StringBuilder();
    private final Set<String> includedLibraries = new TreeSet<>();
    private final Set<String> systemLibraries = new TreeSet<>();
    private final Set<String> symbolVersions = new TreeSet<>();

    private StaticJdk(Set<String> redirected) {
        this.redirected = redirected;
    }

    public static void main(String[] arguments) throws IOException {
        Path output = Path.of(arguments[0]);
        StaticJdk jdk = new StaticJdk(Set.copyOf(Files.readAllLines(output.resolve("redirected"))));
        for (String argument : List.of(arguments).subList(1, arguments.length)) {
            Path file = Path.of(argument);
            Files.copy(file, output.resolve(file.getFileName()));
            jdk.add(file, new Elf(file));
        }
        jdk.systemLibraries.removeIf(needed -> jdk.includedLibraries.stream().anyMatch(needed::contains));
        Files.writeString(output.resolve("jdk.s"), String.join("", jdk.symbolVersions) + jdk.assembly);
        Files.writeString(output.resolve("jdk.ld"), "SECTIONS {\n" + jdk.script + "} INSERT AFTER .bss;\n");
        Files.write(output.resolve("jdk.libraries"), jdk.systemLibraries);
    }

    private void add(Path file, Elf elf) {
        String name = file.getFileName().toString().replaceAll("^lib|\\.so$", "");
        String base = "jdk_" + name;
        includedLibraries.add(file.getFileName().toString());
        SortedMap<Long, String> addresses = new TreeMap<>();
        for (Relocation relocation : elf.relocations()) {
            addresses.put(relocation.place(), addressOf(relocation.symbol(), base) + " + " + relocation.addend());
        }
        script.append(". = ALIGN(%d); %s_start = .;\n".formatted(elf.processor().pageBytes(), base));
        for (Segment segment : elf.segments()) {
            String section = ".jdk.%s.%x".formatted(name, segment.address());
            script.append(". = %s_start + %d; %s : { KEEP(*(%3$s)) }\n".formatted(base, segment.address(), section));
            assembly.append(".section %s, \"%s\", @progbits\n".formatted(section, segment.flags()));
            if (segment.address() == 0) {
                assembly.append(base).append(":\n");
            }
            elf.symbols().stream()
                    .filter(symbol -> symbol.isExported() && segment.contains(symbol.address()))
                    .forEach(symbol -> export(symbol, segment, name));
            copy(file, segment, addresses.subMap(segment.address(), segment.end()));
        }
        elf.neededLibraries().stream()
                .filter(needed -> !needed.matches("lib(jvm|c|m|dl|rt|pthread)\\.so.*|ld-.*"))
                .forEach(needed -> systemLibraries.add("-l:" + needed));
    }

    private String addressOf(Symbol symbol, String base) {
        if (symbol.isDefined() || symbol.name().isEmpty()) {
            return base + " + " + symbol.address();
        }
        if (redirected.contains(symbol.name())) {
            return "runtime_" + symbol.name();
        }
        if (symbol.isWeak() && symbol.version().isEmpty()) {
            return "0";
        }
        if (symbol.name().startsWith(C23_PREFIX)) {
            return symbol.name().substring(C23_PREFIX.length());
        }
        if (!symbol.version().startsWith("GLIBC")) {
            return symbol.name();
        }
        // The JDK may use an older version of a function than the one that the linker would choose.
        String alias = symbol.name() + "." + symbol.version();
        symbolVersions.add(".symver %s, %s@%s\n".formatted(alias, symbol.name(), symbol.version()));
        return alias;
    }

    private void export(Symbol symbol, Segment segment, String library) {
        String name = symbol.name().equals("JNI_OnLoad") ? "jdk_" + library + "_on_load" : symbol.name();
        assembly.append(
                ".globl %s\n.hidden %1$s\n.set %1$s, . + %d\n".formatted(name, symbol.address() - segment.address()));
    }

    /** Emits the segment's bytes, with the given addresses in their places. */
    private void copy(Path file, Segment segment, SortedMap<Long, String> addresses) {
        long next = segment.address();
        for (Map.Entry<Long, String> address : addresses.entrySet()) {
            copyBytes(file, segment, next, address.getKey());
            assembly.append(".quad ").append(address.getValue()).append('\n');
            next = address.getKey() + ADDRESS_BYTES;
        }
        copyBytes(file, segment, next, segment.end());
    }

    private void copyBytes(Path file, Segment segment, long from, long to) {
        long stored = Math.clamp(segment.address() + segment.fileBytes() - from, 0, to - from);
        if (stored > 0) {
            assembly.append(".incbin \"%s\", %d, %d\n".formatted(file.getFileName(), segment.offsetOf(from), stored));
        }
        if (from + stored < to) {
            assembly.append(".zero ").append(to - from - stored).append('\n');
        }
    }

    /** @param flags as the assembler writes those of a section */
    private record Segment(long address, long memoryBytes, long offset, long fileBytes, String flags) {
        long end() {
            return address + memoryBytes;
        }

        boolean contains(long place) {
            return address <= place && place < end();
        }

        long offsetOf(long place) {
            return offset + place - address;
        }
    }

    private record Symbol(String name, String version, long address, boolean isDefined, boolean isWeak) {
        /** Names with an underscore, such as {@code _init}, come from the linker and are in every library. */
        boolean isExported() {
            return isDefined && address != 0 && !name.isEmpty() && !name.startsWith("_");
        }
    }

    /** The word at {@code place} gets the symbol's address plus the addend. The nameless symbol is the library. */
    private record Relocation(long place, Symbol symbol, long addend) {}

    /**
     * @param pageBytes the largest page that a kernel for this processor may have
     * @param addressRelocations the types for an absolute address, GLOB_DAT, JUMP_SLOT and RELATIVE
     */
    private record Processor(int pageBytes, Set<Integer> addressRelocations) {
        static final Processor X64 = new Processor(4 << 10, Set.of(1, 6, 7, 8));
        static final Processor ARM64 = new Processor(64 << 10, Set.of(257, 1025, 1026, 1027));
    }

    /** A shared library for x86-64 or arm64. The numbers are offsets in the structures of {@code elf.h}. */
    private static final class Elf {
        private static final int PT_LOAD = 1;
        private static final int PT_TLS = 7;
        private static final int SHT_RELA = 4;
        private static final int SHT_DYNAMIC = 6;
        private static final int SHT_DYNSYM = 11;
        private static final int SHT_INIT_ARRAY = 14;
        private static final int SHT_RELR = 19;
        private static final int SHT_GNU_VERNEED = 0x6ffffffe;
        private static final int SHT_GNU_VERSYM = 0x6fffffff;
        private static final int DT_NEEDED = 1;
        private static final int STB_WEAK = 2;
        private static final int EM_AARCH64 = 183;

        private final Path file;
        private final ByteBuffer bytes;
        private final List<Section> sections;
        private final List<Symbol> symbols;

        private record Section(int type, int offset, int size, int link) {}

        Elf(Path file) throws IOException {
            this.file = file;
            this.bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
            this.sections = table(bytes.getInt(40), bytes.getChar(60), 64)
                    .map(at -> new Section(
                            bytes.getInt(at + 4), bytes.getInt(at + 24), bytes.getInt(at + 32), bytes.getInt(at + 40)))
                    .toList();
            this.symbols = readSymbols();
            // The one constructor that every library has is the compiler's, and does nothing here.
            require(entries(SHT_INIT_ARRAY, ADDRESS_BYTES).count() <= 1, "constructors");
            require(programHeaders().noneMatch(at -> bytes.getInt(at) == PT_TLS), "thread-local variables");
        }

        Processor processor() {
            return bytes.getChar(18) == EM_AARCH64 ? Processor.ARM64 : Processor.X64;
        }

        List<Symbol> symbols() {
            return symbols;
        }

        List<Segment> segments() {
            return programHeaders()
                    .filter(at -> bytes.getInt(at) == PT_LOAD)
                    .map(at -> new Segment(
                            bytes.getLong(at + 16),
                            bytes.getLong(at + 40),
                            bytes.getLong(at + 8),
                            bytes.getLong(at + 32),
                            List.of("a", "ax", "aw", "awx").get(bytes.getInt(at + 4) & 3)))
                    .toList();
        }

        List<String> neededLibraries() {
            return entries(SHT_DYNAMIC, 16)
                    .filter(at -> bytes.getLong(at) == DT_NEEDED)
                    .map(at -> string(bytes.getInt(at + 8)))
                    .toList();
        }

        List<Relocation> relocations() {
            List<Relocation> all = new ArrayList<>();
            entries(SHT_RELA, 24).forEach(at -> {
                int type = bytes.getInt(at + 8);
                require(processor().addressRelocations().contains(type), "relocations of type " + type);
                all.add(new Relocation(bytes.getLong(at), symbols.get(bytes.getInt(at + 12)), bytes.getLong(at + 16)));
            });
            packedPlaces().forEach(place -> all.add(new Relocation(place, symbols.getFirst(), wordAt(place))));
            return all;
        }

        /** An even entry is a place, and an odd one is a bitmap of the 63 words that follow. */
        private List<Long> packedPlaces() {
            List<Long> places = new ArrayList<>();
            long next = 0;
            for (long entry :
                    entries(SHT_RELR, ADDRESS_BYTES).map(bytes::getLong).toList()) {
                if (entry % 2 == 0) {
                    places.add(entry);
                    next = entry + ADDRESS_BYTES;
                    continue;
                }
                for (int bit = 1; bit < Long.SIZE; bit++, next += ADDRESS_BYTES) {
                    if ((entry >>> bit & 1) != 0) {
                        places.add(next);
                    }
                }
            }
            return places;
        }

        private long wordAt(long place) {
            Segment segment = segments().stream()
                    .filter(candidate -> candidate.contains(place))
                    .findFirst()
                    .orElseThrow();
            return bytes.getLong((int) segment.offsetOf(place));
        }

        private List<Symbol> readSymbols() {
            Map<Character, String> versionNames = neededVersions();
            List<Character> versions =
                    entries(SHT_GNU_VERSYM, 2).map(bytes::getChar).toList();
            List<Symbol> all = new ArrayList<>();
            for (int at : entries(SHT_DYNSYM, 24).toList()) {
                all.add(new Symbol(
                        string(bytes.getInt(at)),
                        versions.isEmpty() ? "" : versionNames.getOrDefault(versions.get(all.size()), ""),
                        bytes.getLong(at + 8),
                        bytes.getChar(at + 6) != 0,
                        bytes.get(at + 4) >> 4 == STB_WEAK));
            }
            return all;
        }

        /** The section is a linked list of libraries, each with a linked list of versions. */
        private Map<Character, String> neededVersions() {
            Map<Character, String> names = new HashMap<>();
            sectionsOf(SHT_GNU_VERNEED)
                    .flatMap(section -> linkedList(section.offset()))
                    .flatMap(library -> linkedList(library + bytes.getInt(library + 8)))
                    .forEach(version -> names.put(bytes.getChar(version + 6), string(bytes.getInt(version + 8))));
            return names;
        }

        private Stream<Integer> linkedList(int first) {
            return Stream.iterate(
                    first, at -> at > 0, at -> bytes.getInt(at + 12) == 0 ? 0 : at + bytes.getInt(at + 12));
        }

        private String string(int index) {
            int strings = sectionsOf(SHT_DYNSYM).findFirst().orElseThrow().link();
            int start = sections.get(strings).offset() + index;
            int end = start;
            while (bytes.get(end) != 0) {
                end++;
            }
            return new String(bytes.array(), start, end - start, StandardCharsets.US_ASCII);
        }

        private Stream<Integer> programHeaders() {
            return table(bytes.getInt(32), bytes.getChar(56), 56);
        }

        private Stream<Section> sectionsOf(int type) {
            return sections.stream().filter(section -> section.type() == type);
        }

        /** Returns the offsets of the entries in all sections of a type. */
        private Stream<Integer> entries(int type, int entryBytes) {
            return sectionsOf(type)
                    .flatMap(section -> table(section.offset(), section.size() / entryBytes, entryBytes));
        }

        private static Stream<Integer> table(int offset, int count, int entryBytes) {
            return IntStream.range(0, count).mapToObj(index -> offset + index * entryBytes);
        }

        private void require(boolean isAbsent, String feature) {
            if (!isAbsent) {
                throw new UnsupportedOperationException(
                        "cannot link " + file + " into the native library, because it has " + feature
                                + ". Use another JDK 25, such as Temurin");
            }
        }
    }
}
