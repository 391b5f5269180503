// Tests with the SDKs of OpenTelemetry and Sentry. This module keeps them out of the dependencies of users.
module example.com/vez/internal/sdktest

go 1.22.0

require (
	example.com/vez v1.0.0-rc.1
	example.com/vez/vezotel v1.0.0-rc.1
	github.com/getsentry/sentry-go v0.35.3
	go.opentelemetry.io/otel v1.35.0
	go.opentelemetry.io/otel/sdk v1.35.0
	go.opentelemetry.io/otel/sdk/metric v1.35.0
)

require (
	github.com/go-logr/logr v1.4.2 // indirect
	github.com/go-logr/stdr v1.2.2 // indirect
	github.com/google/uuid v1.6.0 // indirect
	go.opentelemetry.io/auto/sdk v1.1.0 // indirect
	go.opentelemetry.io/otel/metric v1.35.0 // indirect
	go.opentelemetry.io/otel/trace v1.35.0 // indirect
	golang.org/x/net v0.26.0 // indirect
	golang.org/x/sys v0.30.0 // indirect
	golang.org/x/text v0.16.0 // indirect
	google.golang.org/genproto/googleapis/rpc v0.0.0-20240318140521-94a12d6c2237 // indirect
	google.golang.org/grpc v1.64.1 // indirect
	google.golang.org/protobuf v1.34.1 // indirect
)

replace (
	example.com/vez => ../..
	example.com/vez/vezotel => ../../vezotel
)
