// Package mistakes must fail to compile in exactly the marked lines.
package mistakes

import (
	"context"

	"example.com/vez"
)

type Mail struct{ To string }
type SMS struct{ To string }

var sendMail = vez.JobType[Mail]{Name: "send-mail", Queue: "mail"}

func handle[T any](context.Context, *vez.Job, T) error { return nil }

func use(ctx context.Context, client *vez.Client) {
	published, _ := client.Publish(ctx, sendMail.Message(Mail{}))
	client.Cancel(ctx, published)
	sendMail.Handler(handle[Mail])

	sendMail.Message(SMS{})               // error
	sendMail.Message(map[string]string{}) // error
	sendMail.Handler(handle[SMS])         // error
	client.Publish(ctx, Mail{})           // error
	client.Cancel(ctx, published.ID)      // error
}
