package vez

import (
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	proto "example.com/vez/vezpb"
)

func TestBrokerDecidesWhichReasonsAreRetryable(t *testing.T) {
	for text, expected := range map[string]bool{"true": true, "": false} {
		info := &errdetails.ErrorInfo{Reason: "NEW", Metadata: map[string]string{"retryable": text}}
		ofCall, _ := status.New(codes.Unavailable, "").WithDetails(info)
		failure := &proto.Failure{Code: int32(codes.Unavailable), Reason: "NEW", Retryable: expected}
		if errorOfCall(ofCall.Err()).Retryable() != expected || errorOfFailure(failure).Retryable() != expected {
			t.Errorf("Expected %t", expected)
		}
	}
}
