/**
 * The commands that run until they are stopped, {@code serve}, {@code peer} and {@code kafka}, with their options and
 * keys.
 */
@NullMarked
package io.ibid.cli.service;

import org.jspecify.annotations.NullMarked;
