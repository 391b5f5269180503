module example.com/shop

go 1.22

require (
	example.com/vez v0.0.0-00010101000000-000000000000
	github.com/lib/pq v1.10.9
)

require (
	golang.org/x/net v0.26.0 // indirect
	golang.org/x/sys v0.21.0 // indirect
	golang.org/x/text v0.16.0 // indirect
	google.golang.org/genproto/googleapis/rpc v0.0.0-20240318140521-94a12d6c2237 // indirect
	google.golang.org/grpc v1.64.1 // indirect
	google.golang.org/protobuf v1.34.1 // indirect
)

replace example.com/vez => ../../../../../clients/go
