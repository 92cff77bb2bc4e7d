package com.android.tools.r8

/** The superclass that Android's build tools give to a record below API 34. */
abstract class RecordTag
