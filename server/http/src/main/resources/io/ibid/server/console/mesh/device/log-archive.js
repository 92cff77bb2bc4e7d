// Reads the log that a device has uploaded: JSON lines in gzip, with one member for each of its log files.
import { requestBlob } from '../../api.js';
import { parse } from '../../json.js';
import { asObject } from './facts.js';

const RETRY_MS = 500;
/**
 * The first bytes of every gzip member that Java writes. A browser's decoder stops after one member, so the archive is
 * split at these bytes.
 */
const MEMBER_HEADER = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0];
/** Limits the unpacked size, because the archive comes from an untrusted device. */
const MOST_BYTES_UNPACKED = 128 << 20;

/** The server fetches an archive only after it has seen its token, so a 404 means "not yet". */
async function download(id, signal) {
  for (;;) {
    try {
      return await requestBlob(`api/v5/attachments/${encodeURIComponent(id)}`, { signal });
    } catch (error) {
      if (error.code !== 'store/attachment-not-found') throw error;
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}

function memberOffsets(bytes) {
  const offsets = [0];
  for (let at = bytes.indexOf(MEMBER_HEADER[0], 1); at >= 0; at = bytes.indexOf(MEMBER_HEADER[0], at + 1)) {
    if (MEMBER_HEADER.every((byte, index) => bytes[at + index] === byte)) offsets.push(at);
  }
  return offsets;
}

async function unpack(member) {
  const reader = member.stream().pipeThrough(new DecompressionStream('gzip')).pipeThrough(new TextDecoderStream()).getReader();
  let text = '';
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    text += chunk.value;
    if (text.length > MOST_BYTES_UNPACKED) throw new Error('The log is too large to show here.');
  }
  return text;
}

function parseLine(line) {
  try {
    return asObject(parse(line));
  } catch {
    return { message: line }; // torn by a crash
  }
}

/** @returns {Promise<{archive: Blob, lines: object[]}>} the archive, and up to `limit` of its latest lines, the oldest first */
export async function readLogArchive(id, limit, signal) {
  const archive = await download(id, signal);
  const offsets = memberOffsets(new Uint8Array(await archive.arrayBuffer()));
  let lines = [];
  for (let index = offsets.length - 1; index >= 0 && lines.length < limit; index--) {
    const text = await unpack(archive.slice(offsets[index], offsets[index + 1]));
    lines = text.split('\n').filter(Boolean).concat(lines);
  }
  return { archive, lines: lines.slice(-limit).map(parseLine) };
}
