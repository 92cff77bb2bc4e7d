package io.ibid.runtime.radio;

import java.io.InputStream;
import java.io.OutputStream;

/** The two directions of a link. One thread reads, another writes and flushes, and a third closes both. */
public record ByteStream(InputStream input, OutputStream output) {}
