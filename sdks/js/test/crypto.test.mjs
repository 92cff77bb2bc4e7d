import assert from 'node:assert/strict';
import { test } from 'node:test';
import { browserCrypto } from '../src/worker/crypto-browser.ts';
import { nodeCrypto } from '../src/worker/crypto-node.ts';

for (const [name, writer, reader] of [
  ['a browser accepts what Node', nodeCrypto, browserCrypto],
  ['Node accepts what a browser', browserCrypto, nodeCrypto],
]) {
  test(`${name} has signed or sealed, and nothing else`, () => {
    // Half of OpenSSL's signatures have a high s.
    for (let round = 0; round < 12; round++) {
      const key = writer.newPrivateKey();
      const message = writer.randomBytes(round * 7);
      const point = reader.publicPoint(key);
      const compressed = Uint8Array.of(2 + (point[64] & 1), ...point.subarray(1, 33));
      const signature = writer.sign(key, message, false);
      assert.ok(reader.verify(compressed, message, signature));
      assert.ok(!reader.verify(compressed, key, signature));
      assert.ok(!reader.verify(compressed, message, new Uint8Array(64)));
      assert.ok(!reader.verify(new Uint8Array(33), message, signature));

      const sealed = writer.seal(key, 2 ** 40, message);
      assert.deepEqual([...reader.open(key, 2 ** 40, sealed)], [...message]);
      assert.equal(reader.open(key, 0, sealed), null);
      assert.equal(reader.open(key, 2 ** 40, sealed.subarray(1)), null);
    }
  });
}
