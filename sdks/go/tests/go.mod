// A module of its own keeps the libraries of the tests from the SDK's users. It imports the SDK by its former path.
module tests

go 1.27

require (
	github.com/fxamacker/cbor/v2 v2.10.0
	github.com/json-iterator/go v1.1.12
	ibid v0.0.0
)

require (
	github.com/modern-go/concurrent v0.0.0-20180306012644-bacd9c7ef1dd // indirect
	github.com/modern-go/reflect2 v1.0.2 // indirect
	github.com/x448/float16 v0.8.4 // indirect
)

replace ibid => ../
