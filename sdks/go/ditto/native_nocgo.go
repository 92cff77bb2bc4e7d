//go:build !cgo && (unix || windows)

package ditto

// The undefined name is the compiler's only error, and so serves as its message.
type cLibrary = Ibid_needs_cgo__Set_CGO_ENABLED_to_1_and_install_a_C_compiler
