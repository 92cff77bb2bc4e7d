package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.platform.AboveApi26;
import io.ibid.core.store.image.Residence;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileErrors;
import io.ibid.peer.disk.FileOperations;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Detects that a database's folder was copied or restored, by means of an empty file in it.
 *
 * <p>The file is created anew before the first write after each opening, and the store records a mark with its creation
 * time. A copy of a file has another creation time, so the recorded mark matches no file in a copy of the folder or in
 * a restored backup, even one that was restored over the existing files. A folder that is renamed or moved within its
 * file system keeps its identity. Where the creation time is unavailable, the inode number is used instead, although
 * not every file system keeps that across restarts. The mark also has a fingerprint of the machine, for disks that are
 * cloned block by block. Such a clone may keep the machine's id, so the name of a server's file lists its network cards.
 *
 * <p>On Windows, copying tools can keep the creation time, and Java reports no inode number. There the file gets a
 * second hard link, which a copy turns into a file of its own.
 */
final class FolderResidence implements Residence {
    private static final Logger log = Logs.of(FolderResidence.class);

    private static final String PREFIX = "place-";
    private static final String LINK_SUFFIX = ".link";

    private static final String CARD_SEPARATOR = "_";
    private static final int CARDS_MAX = 4;

    /** Stands in for the inode number of a file that still has its second hard link. */
    private static final String LINKED = "linked";

    /** The modification time that a mark's file is given. It differs from every real creation time. */
    private static final FileTime MODIFIED = FileTime.fromMillis(0);

    private final Path directory;
    private final String machine;
    private final List<String> cards;

    /** @param directory an existing directory, in which the files are created */
    FolderResidence(Path directory) {
        this(directory, MachineFingerprint.get());
    }

    /** @param machine the fingerprint of the machine; empty if it has none */
    FolderResidence(Path directory, String machine) {
        this(directory, machine, List.of());
    }

    /** @param cards the fingerprints of the machine's network cards; empty if they are unknown */
    FolderResidence(Path directory, String machine, List<String> cards) {
        this.directory = directory;
        this.machine = machine;
        this.cards = cards;
    }

    static FolderResidence ofServer(Path directory) {
        List<String> cards = MachineFingerprint.networkCards(Path.of(MachineFingerprint.INTERFACES));
        return new FolderResidence(directory, MachineFingerprint.get(), cards);
    }

    @Override
    public boolean isAt(String mark) {
        String[] parts = mark.split(" ", 4);
        if (parts.length != 4 || !(machine.isEmpty() || parts[3].isEmpty() || parts[3].equals(machine))) {
            return false;
        }
        FileIdentity now = identityOf(directory.resolve(parts[0]));
        return now != null && now.isOf(parts[1], parts[2]) && !namesOnlyOtherCards(parts[0]);
    }

    /** One card in common is enough, so that the others can be added or replaced. */
    private boolean namesOnlyOtherCards(String name) {
        return name.contains(CARD_SEPARATOR)
                && !cards.isEmpty()
                && cards.stream().noneMatch(name::contains);
    }

    /**
     * The attributes of a file that the file system assigns, and that a copy cannot reproduce.
     *
     * @param created the creation time; empty where it is unknown
     * @param number the inode number or {@link #LINKED}; empty where files have neither
     */
    private record FileIdentity(String created, String number) {
        boolean isOf(String markedCreated, String markedNumber) {
            if (markedNumber.equals(LINKED) && !number.equals(LINKED)) {
                return false;
            }
            return created.isEmpty() || markedCreated.isEmpty()
                    ? number.equals(markedNumber)
                    : created.equals(markedCreated);
        }
    }

    @Override
    public String mark() {
        String suffix = cards.stream()
                .limit(CARDS_MAX)
                .map(card -> CARD_SEPARATOR + card)
                .collect(Collectors.joining());
        for (long number = System.currentTimeMillis(); ; number++) {
            String name = PREFIX + Long.toString(number, Character.MAX_RADIX) + suffix;
            Path file = directory.resolve(name);
            if (!Files.exists(file)) {
                try {
                    DurableFile.createEmpty(file);
                    Files.setLastModifiedTime(file, MODIFIED);
                    if (!hasInodeNumber(file)) {
                        link(file);
                    }
                } catch (IOException e) {
                    throw new IbidException(
                            ErrorCode.STORE_BACKEND, "Cannot write " + file + ": " + FileErrors.reason(e), e);
                }
                FileIdentity identity = identityOf(file);
                if (identity == null) {
                    throw new IbidException(
                            ErrorCode.STORE_BACKEND, "Cannot read " + file + ", which was just created");
                }
                return name + " " + identity.created() + " " + identity.number() + " " + machine;
            }
        }
    }

    @AboveApi26("Android refuses hard links, but has inode numbers")
    private static void link(Path file) throws IOException {
        try {
            Files.createLink(linkOf(file), file);
        } catch (IOException | UnsupportedOperationException e) { // FAT has no hard links
            log.debug("Only its creation time identifies {}: {}", file, e.toString());
            return;
        }
        FileOperations.fsyncName(linkOf(file));
    }

    private static Path linkOf(Path file) {
        return file.resolveSibling(file.getFileName() + LINK_SUFFIX);
    }

    /** Deletes the files of earlier marks. One that another program holds is left to the next opening. */
    @Override
    public void onSaved(String mark) {
        Path kept = directory.resolve(mark.split(" ", 2)[0]);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*")) {
            for (Path file : files) {
                if (!file.equals(kept) && !file.equals(linkOf(kept))) {
                    FileOperations.discard(file);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            log.warn("Cannot clean up {}: {}", directory, e.toString());
        }
    }

    /** Returns the file's attributes, or null if there is no such file. */
    private static @Nullable FileIdentity identityOf(Path file) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            // A file system without creation times reports the modification time instead.
            boolean isKnown = !attributes.creationTime().equals(attributes.lastModifiedTime());
            Instant created = attributes.creationTime().toInstant();
            return new FileIdentity(isKnown ? created.getEpochSecond() + "." + created.getNano() : "", number(file));
        } catch (IOException e) {
            return null;
        }
    }

    /** Returns the inode number, without the device number, which changes from one boot to the next. */
    private static String number(Path file) throws IOException {
        if (hasInodeNumber(file)) {
            return String.valueOf(Files.getAttribute(file, "unix:ino"));
        }
        return Files.exists(linkOf(file)) && Files.isSameFile(file, linkOf(file)) ? LINKED : "";
    }

    private static boolean hasInodeNumber(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    static boolean isMark(Path file) {
        return String.valueOf(file.getFileName()).startsWith(PREFIX);
    }

    /** Returns whether anything was ever written to the store of this folder. */
    boolean isMarked() {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, PREFIX + "*")) {
            return files.iterator().hasNext();
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot read " + directory + ": " + e.getMessage(), e);
        }
    }
}
