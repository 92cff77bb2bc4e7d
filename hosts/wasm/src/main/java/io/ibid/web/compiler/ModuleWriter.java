package io.ibid.web.compiler;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.teavm.backend.wasm.model.WasmCustomSection;
import org.teavm.backend.wasm.model.WasmModule;
import org.teavm.backend.wasm.render.WasmBinaryRenderer;
import org.teavm.backend.wasm.render.WasmBinaryStatsCollector;
import org.teavm.backend.wasm.render.WasmBinaryVersion;
import org.teavm.backend.wasm.render.WasmBinaryWriter;

/** Shrinks the module that TeaVM has written, and writes it again. The measure is its size with brotli. */
final class ModuleWriter {
    private static final int HEADER_BYTES = 8;
    private static final int CUSTOM_SECTION = 0;

    private ModuleWriter() {}

    /** @param written the module as TeaVM has written it */
    static byte[] rewrite(WasmModule module, byte[] written, boolean keepsNames) {
        StartFunction.groupStrings(module);
        TypeTests.share(module);
        Bridges.merge(module);
        ClassConstants.fold(module);
        DeadCode.remove(module);
        module.functions.forEach(NullChecks::share);
        Captures.erase(module);
        SharedTypes.apply(module);
        IndexOrder.apply(module);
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
