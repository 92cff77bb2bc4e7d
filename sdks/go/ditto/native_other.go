//go:build !unix && !windows

package ditto

// The undefined name is the compiler's only error, and so serves as its message.
type cLibrary = Ibid_has_no_library_for_this_operating_system
