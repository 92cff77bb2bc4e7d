// Package tests checks what the shared scenarios lack, through the SDK's public API.
package tests
