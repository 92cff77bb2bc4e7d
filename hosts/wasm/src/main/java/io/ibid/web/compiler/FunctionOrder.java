package io.ibid.web.compiler;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.teavm.backend.wasm.model.WasmCustomSection;
import org.teavm.backend.wasm.model.WasmFunction;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.render.WasmBinaryRenderer;
import org.teavm.backend.wasm.render.WasmBinaryStatsCollector;
import org.teavm.backend.wasm.render.WasmBinaryVersion;
import org.teavm.backend.wasm.render.WasmBinaryWriter;

/**
 * Shrinks the download. TeaVM orders the functions by their number of callers. Brotli does about 3% better if similar
 * functions are neighbours, so this class writes the module again in such an order.
 */
final class FunctionOrder {
    /** The functions with the most callers keep their places, because their indexes take one byte. */
    private static final int SHORT_INDEXES = 128;

    private static final int HEADER_BYTES = 8;
    private static final int CUSTOM_SECTION = 0;

    /**
     * Matches the part of a name that marks a generated function, a constructor, or a method of a record or a lambda.
     */
    private static final Pattern KIND =
            Pattern.compile(".*(@[a-zA-Z]+|<init>|<clinit>|::equals|::hashCode|::toString).*|.*(\\$lambda\\$).*");

    private FunctionOrder() {}

    /** @param written the module as TeaVM has written it */
    static byte[] rewrite(WasmModule module, byte[] written, boolean keepsNames) {
        Map<WasmFunction, Integer> ranks = new HashMap<>();
        Map<WasmFunction, String> kinds = new HashMap<>();
        for (WasmFunction function : module.functions) {
            ranks.put(function, function.getImportName() != null ? -1 : Math.min(ranks.size(), SHORT_INDEXES));
            kinds.put(function, kindOf(function.getName()));
        }
        module.functions.sort(Comparator.<WasmFunction, Integer>comparing(ranks::get)
                .thenComparing(kinds::get)
                .thenComparingInt(function -> module.types.indexOf(function.getType()))
                .thenComparing(WasmFunction::getName));
        WasmBinaryWriter out = new WasmBinaryWriter();
        new WasmBinaryRenderer(
                        out,
                        WasmBinaryVersion.V_0x1,
                        !keepsNames,
                        null,
                        null,
                        null,
                        null,
                        WasmBinaryStatsCollector.EMPTY)
                .render(module, () -> loaderSections(written));
        return out.getData();
    }

    private static String kindOf(String name) {
        Matcher kind = KIND.matcher(name);
        return kind.matches() ? kind.group(kind.group(1) != null ? 1 : 2) : "";
    }

    /** Returns the custom sections that the loader reads. They name no function by its index. */
    private static List<WasmCustomSection> loaderSections(byte[] wasm) {
        List<WasmCustomSection> sections = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap(wasm).position(HEADER_BYTES);
        while (in.hasRemaining()) {
            boolean isCustom = in.get() == CUSTOM_SECTION;
            ByteBuffer section = ByteBuffer.wrap(readBytes(in));
            String name = isCustom ? new String(readBytes(section), StandardCharsets.UTF_8) : "";
            if (name.startsWith("teavm.")) {
                byte[] content = new byte[section.remaining()];
                section.get(content);
                sections.add(new WasmCustomSection(name, content));
            }
        }
        return sections;
    }

    /** Reads a length in LEB128, and that many bytes. */
    private static byte[] readBytes(ByteBuffer in) {
        int length = 0;
        int next;
        int shift = 0;
        do {
            next = in.get();
            length |= (next & 0x7f) << shift;
            shift += 7;
        } while (next < 0);
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
