/**
 * Tests, from outside, the behaviour that an application written for Ditto may rely on. Each class is named after its
 * subject.
 */
package io.ibid.acceptance;
