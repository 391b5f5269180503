// Package vezpb contains the generated messages of the protocol, for the calls of vez.Admin.
package vezpb
