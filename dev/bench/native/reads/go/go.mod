module reads

go 1.27

require (
	github.com/mattn/go-sqlite3 v1.14.58
	ibid v0.0.0
)

require (
	github.com/fxamacker/cbor/v2 v2.10.0 // indirect
	github.com/x448/float16 v0.8.4 // indirect
)

replace ibid => ../../../../../sdks/go
