package io.ibid.peer.runtime.folder;

/** Attachment files that are stored as they are given. {@link SealedBlobs} encrypts on top of them. */
public interface BlobFiles extends FolderBlobs {
    @Override
    NewFile append();

    /** Names a finished file in an error. */
    String describe(String name);

    /** A new file whose header can be written last. */
    interface NewFile extends Writing {
        void writeAt(long position, byte[] bytes, int offset, int length);
    }
}
