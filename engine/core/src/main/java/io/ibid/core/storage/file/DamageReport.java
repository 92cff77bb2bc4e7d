package io.ibid.core.storage.file;

import io.ibid.core.threshold.DiskThreshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The damage that a salvage has found in a storage's files, and the keys that it may have cost. A lost entry is missing
 * afterwards, or an older value of its key has taken its place. Confined to one thread.
 */
public final class DamageReport {
    private static final int FIRST_BYTES = 256;

    private final List<String> sentences = new ArrayList<>();
    private final List<String> files = new ArrayList<>();

    /** Whether entries may be lost, by the first byte of their keys. */
    private final boolean[] mayBeLost = new boolean[FIRST_BYTES];

    /** Reports damage that has cost no entry. */
    public void note(String sentence) {
        if (!sentences.contains(sentence) && sentences.size() < DiskThreshold.CHECK_FINDINGS.value()) {
            sentences.add(sentence);
        }
    }

    /** Reports damage that may have cost any entry. */
    public void lose(String sentence) {
        lose(sentence, new byte[0], new byte[0]);
    }

    /** Reports damage that may have cost the entries between two keys. An empty key leaves its side open. */
    public void lose(String sentence, byte[] after, byte[] before) {
        note(sentence);
        int last = before.length == 0 ? FIRST_BYTES - 1 : before[0] & 0xff;
        for (int first = after.length == 0 ? 0 : after[0] & 0xff; first <= last; first++) {
            mayBeLost[first] = true;
        }
    }

    /** Names a damaged file that is worth keeping. */
    public void blame(String file) {
        if (!files.contains(file)) {
            files.add(file);
        }
    }

    /** Keeps no damaged files, because they hold values that are being erased. */
    public void keepNoFiles() {
        files.clear();
    }

    public List<String> sentences() {
        return List.copyOf(sentences);
    }

    public List<String> files() {
        return List.copyOf(files);
    }

    public boolean hasLosses() {
        return lostFirstBytes().length > 0;
    }

    /** Whether entries may be lost whose keys begin with this byte. */
    public boolean mayHaveLost(byte first) {
        return mayBeLost[first & 0xff];
    }

    /** Returns all bytes for which {@link #mayHaveLost} holds. */
    public byte[] lostFirstBytes() {
        byte[] lost = new byte[FIRST_BYTES];
        int count = 0;
        for (int first = 0; first < FIRST_BYTES; first++) {
            if (mayBeLost[first]) {
                lost[count++] = (byte) first;
            }
        }
        return Arrays.copyOf(lost, count);
    }

    /** Adds to {@link #lostFirstBytes}, for damage that is described elsewhere. */
    public void addLostFirstBytes(byte[] lost) {
        for (byte first : lost) {
            mayBeLost[first & 0xff] = true;
        }
    }
}
